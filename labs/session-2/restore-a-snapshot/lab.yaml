# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: restore-a-snapshot, number: "2.7"}
title: {en: Restore a snapshot, ko: 스냅샷으로 복구하기}
minutes: 30
objectives:
  - en: You can save an etcd snapshot and read individual objects from it.
    ko: etcd의 스냅샷을 뜨고, 그 안에서 오브젝트를 골라 읽을 수 있습니다.
  - en: You can say which objects you have to restore from a backup, and which ones the controllers recreate.
    ko: 백업에서 되살려야 하는 오브젝트와 컨트롤러가 다시 만들어 주는 오브젝트를 구분할 수 있습니다.
cluster: basic
variants:
  inDeployment: {choice: [image, env, node]}
  inService: {choice: [selector, port]}
  newPrice: {integer: [51, 69]}
submission:
  continues: ["6778367250683442671", "16854310397054576875"]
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
    title: {en: "Back up, change the price, and delete the namespace", ko: "백업, 변경, 그리고 사고"}
    hints:
      - afterFailed: saved
        en: "Save the snapshot first. Then change the price, and delete the namespace last. If you used another order, run `labkit reset --task`."
        ko: "먼저 스냅샷을 뜨고, 그다음 가격을 바꾸고, 마지막에 네임스페이스를 지우세요. 순서가 달랐다면 `labkit reset --task`를 실행하세요."
      - afterFailed: gone
        en: "A namespace disappears only after all its objects have been deleted, which takes a few seconds."
        ko: "네임스페이스는 그 안의 오브젝트가 모두 지워진 뒤에야 사라지므로 몇 초 걸립니다."
    checks:
      - id: saved
        title: {en: "You saved a snapshot, and then changed the ConfigMap", ko: 스냅샷을 뜬 다음 ConfigMap을 바꿨다}
        points: 0
        waivedFor: ["6044f035afaeef76", "420694fc1b40e8cf"]
        trace: {order: [{kind: Snapshot}, {kind: Txn, fields: {writes: [Put /registry/configmaps/shop/prices]}}]}
        says:
          - en: "The ConfigMap prices has not been changed after a snapshot."
            ko: "스냅샷을 뜬 뒤에 ConfigMap prices가 바뀐 적이 없습니다."
      - id: changed
        title: {en: The price was changed to 5000, ko: 가격이 5000으로 바뀌었다}
        points: 1
        after: [saved]
        changed: {of: configmap/prices -n shop, to: {data: {coffee: "5000"}}}
      - id: gone
        points: 1
        after: [changed]
        gone: namespace/shop
  - id: recover
    title: {en: Bring the shop back, ko: 가게 되살리기}
    hints:
      - afterFailed: created
        en: "Is the second etcd running? `ETCDCTL_ENDPOINTS=http://127.0.0.1:2379 etcdctl get / --prefix --keys-only` lists the keys in the backup."
        ko: "두 번째 etcd가 실행 중인가요? ETCDCTL_ENDPOINTS=http://127.0.0.1:2379 etcdctl get / --prefix --keys-only로 백업에 있는 키를 볼 수 있습니다."
      - afterFailed: created
        en: "Create the namespace first. Its key is /registry/namespaces/shop."
        ko: "네임스페이스를 먼저 만드세요. 키는 /registry/namespaces/shop입니다."
      - afterFailed: created
        en: 'If you get the error `data-dir "old" exists`, the directory is left over from an earlier attempt. Remove it, or choose another name.'
        ko: 'data-dir "old" exists라고 나오면 전에 만든 디렉터리가 남아 있는 것입니다. 지우거나 다른 이름을 쓰세요.'
      - afterFailed: created
        en: "The Deployment's key is /registry/deployments/shop/web."
        ko: "Deployment의 키는 /registry/deployments/shop/web입니다."
      - afterFailed: service
        en: "No controller creates a Service for you. Its key is /registry/services/specs/shop/web."
        ko: "Service를 대신 만들어 주는 컨트롤러는 없습니다. 키는 /registry/services/specs/shop/web입니다."
      - afterFailed: prices
        en: "No controller creates this ConfigMap for you. Restore it unchanged from the key /registry/configmaps/shop/prices."
        ko: "이 ConfigMap을 대신 만들어 주는 컨트롤러는 없습니다. 키 /registry/configmaps/shop/prices에서 그대로 되살리세요."
      - afterFailed: price
        en: "kubectl -n shop get configmap prices -o yaml"
        ko: "kubectl -n shop get configmap prices -o yaml"
    checks:
      # The original shop does not count, so it must have been deleted first.
      - id: created
        points: 1
        after: [accident/saved]
        changed: {of: deployment/web -n shop, how: created}
      - id: own-replica-set
        title: {en: You left the ReplicaSet to its controller, ko: ReplicaSet은 컨트롤러가 만들게 두었다}
        points: 0
        after: [created]
        changed: {of: replicasets -n shop -l app=web, how: created, through: api, is: 0}
      - id: not-copied
        title: {en: You copied no ReplicaSet into etcd, ko: ReplicaSet을 etcd에 복사하지 않았다}
        points: 0
        changed: {of: replicasets -n shop, how: created, through: etcd, is: 0}
      - id: web
        points: 4
        after: [own-replica-set, not-copied]
        runs: {of: deployment/web -n shop, pods: 2, image: "nginx:1.27"}
      - id: service
        title: {en: The web Service is back, ko: Service web이 돌아왔다}
        points: 2
        after: [own-replica-set]
        has: {of: service/web -n shop, fields: {spec: {type: ClusterIP, selector: {app: web}, ports: [{port: 80, targetPort: 80}]}}}
      - id: prices
        title: {en: The prices ConfigMap is back as it is in the backup, ko: ConfigMap prices가 백업에 있는 그대로 돌아왔다}
        points: 2
        after: [own-replica-set]
        # A student may repeat the lost change afterwards.
        sometime: task
        has: {of: configmap/prices -n shop, fields: {data: {$exactly: {coffee: "4500"}}}}
      - id: price
        title: {en: You know which price was restored, ko: 어떤 가격이 돌아왔는지 안다}
        points: 4
        after: [prices]
        answer: {form: {type: number}, equals: "4500", penalty: 2}
  - id: your-turn
    title: {en: "Your turn: restore only what is damaged", ko: "직접 해 보기: 망가진 것만 복구하기"}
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
    hints:
      - afterFailed: repaired
        en: "Running pods do not prove that nothing has changed. The backup shows what each object looked like."
        ko: "Pod가 실행 중이라고 해서 바뀐 것이 없다는 뜻은 아닙니다. 각 오브젝트의 원래 모습은 백업에 있습니다."
      - en: "Read the same key from both etcd instances, and compare `spec`. To make a value readable, pipe it into `kubectl create --dry-run=client -o yaml -f -`."
        ko: "두 etcd에서 같은 키를 읽어 `spec`을 비교하세요. 값을 파이프로 `kubectl create --dry-run=client -o yaml -f -`에 넘기면 읽기 편합니다."
      - en: "One field differs in the Deployment's pod template, and one in the Service's selector or ports. Change those two with `kubectl -n shop edit`. A field that is not in the backup has to be removed."
        ko: "Deployment의 Pod 템플릿에서 필드 하나, Service의 셀렉터나 포트에서 필드 하나가 다릅니다. `kubectl -n shop edit`으로 그 둘만 고치세요. 백업에 없는 필드는 지워야 합니다."
    explanation:
      en: "A backup cannot tell damage from intended changes. The Deployment had both, so restoring even this one object would have lost something. Compare first, and restore as little as you can."
      ko: "백업은 피해와 의도한 변경을 구분하지 못합니다. Deployment에는 둘 다 있었으므로 이 오브젝트 하나만 통째로 복구해도 잃는 것이 있습니다. 먼저 비교하고, 꼭 필요한 만큼만 복구하세요."
    checks:
      - id: repaired
        title: {en: "Both of the script's changes are undone", ko: 스크립트가 바꾼 두 곳을 모두 되돌렸다}
        points: 4
        after: [accident/saved]
        all:
          - has:
              of: deployment/web -n shop
              fields: {spec: {template: {spec: {nodeSelector: null, containers: {$each: {image: "nginx:1.27", env: null}}}}}}
            # labkit's own sentence would name the damaged field.
            says: [{en: The Deployment web is missing or still damaged., ko: Deployment web이 없거나 아직 망가져 있습니다.}]
          - has:
              of: service/web -n shop
              fields: {spec: {selector: {$exactly: {app: web}}, ports: {$each: {port: 80, targetPort: 80}}}}
            says: [{en: The Service web is missing or still damaged., ko: Service web이 없거나 아직 망가져 있습니다.}]
      - id: kept
        title: {en: "The intended changes are kept, and all pods are ready", ko: "의도한 변경은 그대로이고, Pod가 모두 준비되었다"}
        points: 5
        after: [repaired]
        all:
          - has: {of: configmap/prices -n shop, fields: {data: {coffee: "${newPrice}00"}}}
          - runs: {of: deployment/web -n shop, pods: 3}
