# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: service-plumbing, number: "5.8"}
title: {en: An address that no machine has, ko: 아무도 갖지 않은 주소}
minutes: 25
picture: application
cluster:
  preset: standard
  # One check looks for earlier addresses, which compaction would discard after a few minutes.
  apiServer: {flags: {etcd-compaction-interval: "0"}}
  images:
    warehouse/stock:
      logs: [listening on port 8080]
      serves: [{port: 8080, paths: {/: {body: "42 in stock\n"}}}]
variants:
  cause: {choice: [local, port, stray]}
setup:
  - apply: setup/cart.yaml
  - wait:
      until:
        cel: "cart != null && has(cart.status.readyReplicas) && dns != null && has(dns.status.readyReplicas)"
        objects:
          cart: {kind: Deployment, name: cart}
          dns: {kind: Deployment, namespace: kube-system, name: coredns}
      atMost: 90s
  - wait: 2s
  - apply:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: shop1}
          spec:
            nodeName: worker1
            containers: &shop
              - name: shop
                image: busybox
                command: [sleep, infinity]
                readinessProbe:
                  exec: {command: [wget, -q, -T, "1", -O, /dev/null, "http://cart"]}
                  periodSeconds: 2
                  timeoutSeconds: 2
                  failureThreshold: 2
        - apiVersion: v1
          kind: Pod
          metadata: {name: shop2}
          spec: {nodeName: worker2, containers: *shop}
  - wait:
      until:
        cel: "shops.filter(p, has(p.status.conditions) && p.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')).size() == 3"
        objects: {shops: {kind: Pod}}
      atMost: 90s
tasks:
  - id: kill
    checks:
      - id: replaced
        points: 0
        eventually: 20s
        changed: {of: pods -l app=cart, how: deleted, while: {down: kubeProxy/worker1}}
      - id: running
        points: 0
        pods: {of: deployment/cart, are: Ready, count: {atLeast: 1}}
      - id: cut-off
        points: 4
        after: [replaced, running]
        # One or two timeouts are normal while cart restarts.
        has: &timeouts
          of: events --field-selector involvedObject.name=shop1,reason=Unhealthy
          fields: {message: {$contains: timed out}, count: {$atLeast: 3}}
          count: {atLeast: 1}
        says: &too-few [{en: Fewer than three requests of shop1 have timed out so far., ko: 시간이 초과된 shop1의 요청이 아직 세 번이 되지 않습니다.}]
      - id: gone
        points: 4
        after: [cut-off]
        live: true
        answer:
          form: {type: text, shape: ip}
          # The addresses that cart had before the current one.
          oneOf:
            cel: >-
              cart.map(e, e.value.?subsets[?0].?addresses.orValue([])).flatten()
              .filter(gone, !pods.exists(p, p.status.?podIP.orValue('') == gone.ip)).map(gone, gone.ip)
            history: {cart: /registry/services/endpoints/default/cart}
            objects: {pods: pods -l app=cart}
          penalty: 2
          freeTries: 2
  - id: repair
    checks:
      - id: was-cut-off
        points: 0
        has: *timeouts
        says: *too-few
      - id: shop2
        points: 0
        reach: {from: pod/shop2, to: "http://cart"}
      - id: reaches
        points: 4
        after: [was-cut-off, shop2]
        all:
          - pods: {of: pod/shop1, on: worker1}
          - reach: {from: pod/shop1, to: "http://cart.default"}
          - has: {of: service/cart, fields: {spec: {clusterIP: {$not: None}}}}
  - id: your-turn
    setup:
      - apply: {file: warehouse.yaml}
      - only: {cause: local}
        patch: {kind: Service, namespace: warehouse, name: stock, patch: {spec: {internalTrafficPolicy: Local}}}
      - only: {cause: port}
        patch: {kind: Service, namespace: warehouse, name: stock, patch: {spec: {ports: [{port: 80, targetPort: 80}]}}}
      - only: {cause: stray}
        kubectl: -n warehouse label pod import app=stock
      - wait: 6s
    checks:
      - id: kept
        points: 0
        all:
          - runs: {of: pod/scanner1 -n warehouse, on: worker1}
          - runs: {of: pod/scanner2 -n warehouse, on: worker2}
          - runs: pod/import -n warehouse
      - id: answered
        points: 0
        reach: &answered {from: pods -l app=scanner -n warehouse, to: "http://stock", body: {contains: in stock}}
      - id: lasting
        points: 8
        after: [kept, answered]
        when:
          - kubectl: -n warehouse set env deployment/stock NEXT_RELEASE=yes
          - wait: 60s
        all:
          - runs: deployment/stock -n warehouse
          - reach: *answered
          - has:
              of: endpoints/stock -n warehouse
              fields: {subsets: {$each: {addresses: {$each: {targetRef: {name: {$contains: stock-}}}}}}}
