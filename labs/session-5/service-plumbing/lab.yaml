# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: service-plumbing, number: "5.8"}
title: {en: An address that no machine has, ko: 아무도 갖지 않은 주소}
minutes: 25
picture: application
objectives:
  - en: You can explain how a request to a service's address reaches a pod.
    ko: Service의 주소로 보낸 요청이 어떻게 Pod에 도착하는지 설명할 수 있습니다.
  - en: You can explain why a service can work on one node but not on another.
    ko: Service가 왜 어떤 노드에서는 되고 다른 노드에서는 안 되는지 설명할 수 있습니다.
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
submission:
  continues: ["6064849865946486669", "18139485458282463901"]
setup:
  - apply:
      manifest:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: cart, labels: {app: cart}}
          spec:
            replicas: 1
            selector: {matchLabels: {app: cart}}
            template:
              metadata: {labels: {app: cart}}
              spec: {containers: [{name: cart, image: "nginx:1.27", ports: [{containerPort: 80}]}]}
        - apiVersion: v1
          kind: Service
          metadata: {name: cart}
          spec: {selector: {app: cart}, ports: [{port: 80}]}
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
    title: {en: Kill kube-proxy on worker1, ko: worker1의 kube-proxy 죽이기}
    hints:
      - afterFailed: replaced
        en: "First kill kubeProxy/worker1. Without it, the rules on worker1 stay as they are. They only become wrong when something else changes."
        ko: "먼저 kubeProxy/worker1을 죽이세요. 그러면 worker1의 iptables 규칙이 갱신되지 않으므로, 다른 무언가가 바뀌면 실제 상태와 어긋납니다."
      - afterFailed: cut-off
        en: "Kill kube-proxy first, and replace the cart pod afterwards. Then advance the clock, so that shop1 sends a few requests."
        ko: "kube-proxy를 먼저 죽이고, 그다음에 cart의 Pod를 교체하세요. 그런 뒤 shop1이 요청을 몇 번 보내도록 시간을 앞으로 돌리세요."
      - afterFailed: gone
        en: "`labkit explain packet shop1 cart:80` prints the rules. The last rule shows the address that replaces the service's address. If you have restarted kube-proxy, it has corrected the rules, so kill it and restart cart once more."
        ko: "`labkit explain packet shop1 cart:80`을 실행하면 규칙이 나옵니다. 마지막 규칙에 패킷이 Service의 주소 대신 어디로 가는지 적혀 있습니다. kube-proxy를 이미 다시 시작했다면 규칙이 고쳐진 것입니다. kube-proxy를 죽이고 cart를 한 번 더 재시작하세요."
      - afterFailed: gone
        en: "It is the address after --to-destination. If a cart pod has that address (see `kubectl get pods -o wide`), kube-proxy is running on worker1 again. Kill it, and restart cart once more."
        ko: "--to-destination 뒤의 주소입니다. `kubectl get pods -o wide`에서 cart의 Pod가 그 주소를 갖고 있다면 worker1의 kube-proxy가 다시 실행 중인 것입니다. kube-proxy를 죽이고 cart를 한 번 더 재시작하세요."
    checks:
      - id: replaced
        title: {en: You replaced the cart pod while kube-proxy was down, ko: kube-proxy가 없는 동안 cart의 Pod를 교체했다}
        points: 0
        eventually: 20s
        changed: {of: pods -l app=cart, how: deleted, while: {down: kubeProxy/worker1}}
      - id: running
        points: 0
        pods: {of: deployment/cart, are: Ready, count: {atLeast: 1}}
      - id: cut-off
        title: {en: You saw what that does to the shops, ko: 쇼핑몰에 어떤 일이 생기는지 확인했다}
        points: 4
        after: [replaced, running]
        # One or two timeouts are normal while cart restarts.
        has: &timeouts
          of: events --field-selector involvedObject.name=shop1,reason=Unhealthy
          fields: {message: {$contains: timed out}, count: {$atLeast: 3}}
          count: {atLeast: 1}
        says: &too-few [{en: Fewer than three requests of shop1 have timed out so far., ko: 시간이 초과된 shop1의 요청이 아직 세 번이 되지 않습니다.}]
      - id: gone
        title: {en: You found the address to which worker1 sends the requests, ko: worker1이 요청을 보내는 주소를 찾았다}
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
    title: {en: Repair the node, ko: 노드 복구하기}
    hints:
      - afterFailed: reaches
        en: "cart is fine, and so is the shop. Which component has to correct the rules on worker1?"
        ko: "cart도 shop1도 멀쩡합니다. worker1의 규칙은 누가 고쳐야 할까요?"
      - afterFailed: reaches
        en: "`labkit fault --help` explains how to start a component again."
        ko: "컴포넌트를 다시 시작하는 방법은 `labkit fault --help`에 나옵니다."
    checks:
      - id: was-cut-off
        title: {en: You have done the first task, ko: 첫 번째 과제를 했다}
        points: 0
        has: *timeouts
        says: *too-few
      - id: shop2
        points: 0
        reach: {from: pod/shop2, to: "http://cart"}
      - id: reaches
        title: {en: The shop on worker1 reaches the new cart pod, ko: worker1의 shop1이 cart의 새 Pod에 연결된다}
        points: 4
        after: [was-cut-off, shop2]
        all:
          - pods: {of: pod/shop1, on: worker1}
          - reach: {from: pod/shop1, to: "http://cart.default"}
          - has: {of: service/cart, fields: {spec: {clusterIP: {$not: None}}}}
  - id: your-turn
    title: {en: "Your turn: follow the packet", ko: "직접 해 보기: 패킷 따라가기"}
    setup:
      - apply: {file: warehouse.yaml}
      - only: {cause: local}
        patch: {kind: Service, namespace: warehouse, name: stock, patch: {spec: {internalTrafficPolicy: Local}}}
      - only: {cause: port}
        patch: {kind: Service, namespace: warehouse, name: stock, patch: {spec: {ports: [{port: 80, targetPort: 80}]}}}
      - only: {cause: stray}
        kubectl: -n warehouse label pod import app=stock
      - wait: 6s
    hints:
      - en: "Send several requests from each scanner, with kubectl exec and wget. Do they fail always, sometimes, or only on one node?"
        ko: "kubectl exec와 wget으로 각 스캐너에서 요청을 여러 번 보내 보세요. 항상 실패하나요, 가끔 실패하나요, 한 노드에서만 실패하나요?"
      - en: "Run `labkit explain packet warehouse/scanner1 stock:80`, or `iptables-save | grep stock` on each node to see all endpoints. Where do the rules send the packet, and does a program listen there?"
        ko: "`labkit explain packet warehouse/scanner1 stock:80`을 실행하세요. 엔드포인트를 모두 보려면 각 노드에서 `iptables-save | grep stock`을 실행합니다. 규칙은 패킷을 어디로 보내나요? 그곳에 요청을 받는 프로그램이 있나요?"
      - en: "Read `kubectl describe service stock -n warehouse`. The target port must be the one in the server's log, the selector must match only servers, and the internal traffic policy must allow pods on other nodes."
        ko: "`kubectl describe service stock -n warehouse`를 읽어 보세요. 대상 포트는 서버의 로그에 나온 포트여야 하고, 셀렉터에는 서버만 맞아야 하며, 내부 트래픽 정책은 다른 노드의 Pod도 허용해야 합니다."
    explanation:
      en: "This time, kube-proxy wrote exactly the rules that the Service asked for. If all requests fail, suspect the port or the selector; if some fail, one of the endpoints; if those from one node fail, its kube-proxy or a Local traffic policy."
      ko: "이번에는 kube-proxy가 Service에 적힌 그대로 규칙을 썼습니다. 요청이 모두 실패하면 포트나 셀렉터를, 일부만 실패하면 엔드포인트 가운데 하나를, 한 노드에서만 실패하면 그 노드의 kube-proxy나 Local 트래픽 정책을 의심하세요."
    checks:
      - id: kept
        title: {en: The other pods in warehouse are where they were, ko: warehouse의 다른 Pod가 제자리에 있다}
        points: 0
        all:
          - runs: {of: pod/scanner1 -n warehouse, on: worker1}
          - runs: {of: pod/scanner2 -n warehouse, on: worker2}
          - runs: pod/import -n warehouse
      - id: answered
        title: {en: "stock answers every request of the scanners", ko: "stock이 스캐너의 모든 요청에 응답한다"}
        points: 0
        reach: &answered {from: pods -l app=scanner -n warehouse, to: "http://stock", body: {contains: in stock}}
      - id: lasting
        title: {en: "This holds on both nodes, and for future stock pods", ko: "두 노드 모두에서 되고, stock의 Pod가 바뀌어도 된다"}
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
