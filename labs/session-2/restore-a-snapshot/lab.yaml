# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: restore-a-snapshot, number: "2.7"}
title: {en: Restore a snapshot, ko: 스냅샷으로 복구하기}
minutes: 30
cluster: basic
variants:
  inDeployment: {choice: [image, env, node]}
  inService: {choice: [selector, port]}
  newPrice: {integer: [51, 69]}
setup:
  - create:
      manifest:
        - {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
        - apiVersion: v1
          kind: ConfigMap
          metadata: {name: prices, namespace: shop}
          data: {coffee: "4500"}
        - apiVersion: v1
          kind: Service
          metadata: {name: web, namespace: shop}
          spec: {selector: {app: web}, ports: [{port: 80}]}
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: web, namespace: shop, labels: {app: web}}
          spec:
            replicas: 2
            selector: {matchLabels: {app: web}}
            template:
              metadata: {labels: {app: web}}
              spec: {containers: [{name: web, image: "nginx:1.27"}]}
  - wait:
      until:
        cel: "web != null && has(web.status.readyReplicas) && web.status.readyReplicas == 2"
        objects: {web: {kind: Deployment, name: web, namespace: shop}}
      atMost: 60s
tasks:
  - id: accident
    checks:
      - id: saved
        points: 0
        trace: {order: [{kind: Snapshot}, {kind: Txn, fields: {writes: [Put /registry/configmaps/shop/prices]}}]}
        says:
          - en: "The ConfigMap prices has not been changed after a snapshot."
            ko: "스냅샷을 뜬 뒤에 ConfigMap prices가 바뀐 적이 없습니다."
      - id: changed
        points: 1
        after: [saved]
        changed: {of: configmap/prices -n shop, to: {data: {coffee: "5000"}}}
      - id: gone
        points: 1
        after: [changed]
        gone: namespace/shop
  - id: recover
    checks:
      # The original shop does not count, so it must have been deleted first.
      - id: created
        points: 1
        after: [accident/saved]
        changed: {of: deployment/web -n shop, how: created}
      - id: own-replica-set
        points: 0
        after: [created]
        changed: {of: replicasets -n shop -l app=web, how: created, through: api, is: 0}
      - id: not-copied
        points: 0
        changed: {of: replicasets -n shop, how: created, through: etcd, is: 0}
      - id: web
        points: 4
        after: [own-replica-set, not-copied]
        runs: {of: deployment/web -n shop, pods: 2, image: "nginx:1.27"}
      - id: service
        points: 2
        after: [own-replica-set]
        has: {of: service/web -n shop, fields: {spec: {type: ClusterIP, selector: {app: web}, ports: [{port: 80, targetPort: 80}]}}}
      - id: prices
        points: 2
        after: [own-replica-set]
        hide: wanted
        # A student may repeat the lost change afterwards.
        sometime: task
        has: {of: configmap/prices -n shop, fields: {data: {$exactly: {coffee: "4500"}}}}
      - id: price
        points: 4
        after: [prices]
        answer: {form: {type: number}, equals: "4500", penalty: 2}
  - id: your-turn
    setup:
      - kubectl: -n shop delete deployment web --ignore-not-found
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: prices, namespace: shop}, data: {coffee: "${newPrice}00"}}
            - {apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {selector: {app: web}, ports: [{port: 80}]}}
      - create:
          manifest:
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web, namespace: shop, labels: {app: web}}
            spec:
              replicas: 3
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec: {containers: [{name: web, image: "nginx:1.27"}]}
      - only: {inDeployment: image}
        patch: {kind: Deployment, name: web, namespace: shop, patch: {spec: {template: {spec: {containers: [{name: web, image: "nginx:1.25"}]}}}}}
      - only: {inDeployment: env}
        patch: {kind: Deployment, name: web, namespace: shop, patch: {spec: {template: {spec: {containers: [{name: web, env: [{name: PAYMENTS, value: sandbox}]}]}}}}}
      - only: {inDeployment: node}
        patch: {kind: Deployment, name: web, namespace: shop, patch: {spec: {template: {spec: {nodeSelector: {kubernetes.io/hostname: worker1}}}}}}
      - only: {inService: selector}
        patch: {kind: Service, name: web, namespace: shop, patch: {spec: {selector: {track: canary}}}}
      - only: {inService: port}
        patch: {kind: Service, name: web, namespace: shop, patch: {spec: {ports: [{port: 80, targetPort: 8080}]}}}
      - wait: 15s
    checks:
      - id: repaired
        points: 4
        after: [accident/saved]
        hide: facts
        says: [{en: An object of the shop is missing or still damaged., ko: 가게의 오브젝트 중에 없거나 아직 망가진 것이 있습니다.}]
        all:
          - has:
              of: deployment/web -n shop
              fields: {spec: {template: {spec: {nodeSelector: null, containers: {$each: {image: "nginx:1.27", env: null}}}}}}
          - has:
              of: service/web -n shop
              fields: {spec: {selector: {$exactly: {app: web}}, ports: {$each: {port: 80, targetPort: 80}}}}
      - id: kept
        points: 5
        after: [repaired]
        all:
          - has: {of: configmap/prices -n shop, fields: {data: {coffee: "${newPrice}00"}}}
          - runs: {of: deployment/web -n shop, pods: 3}
