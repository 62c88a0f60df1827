# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: service-plumbing, number: "5.8"}
title: {en: An address that no machine has, ko: 아무도 갖지 않은 주소}
minutes: 15
objectives:
  - en: You can explain how a request to a service's address reaches a pod.
    ko: Service의 주소로 보낸 요청이 어떻게 Pod에 도착하는지 설명할 수 있습니다.
  - en: You can explain why a service can work on one node but not on another.
    ko: Service가 왜 어떤 노드에서는 되고 다른 노드에서는 안 되는지 설명할 수 있습니다.
cluster:
  etcd: {members: 1}
  # One check looks for earlier addresses, which compaction would discard after a few minutes.
  apiServer: {flags: {etcd-compaction-interval: "0"}}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2}
  network: {}
submission: {allow: [create, apply, delete, patch, scale, fault, heal, stop, start, wait, fastForward, answer]}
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
      - afterFailed: cut-off
        en: "Without kube-proxy, the rules on worker1 stay as they are. They only become wrong when something else changes."
        ko: "kube-proxy가 없으면 worker1의 규칙은 그대로 남습니다. 그러니 다른 무언가가 바뀌어야 규칙이 틀리게 됩니다."
      - afterFailed: cut-off
        en: "Run `labkit fault kill kubeProxy/worker1`, then `kubectl rollout restart deployment cart`, and then `labkit clock +20s`. The shop1 pod must exist on worker1."
        ko: "먼저 `labkit fault kill kubeProxy/worker1`, 다음에 `kubectl rollout restart deployment cart`, 그다음에 `labkit clock +20s`를 실행하세요. Pod shop1이 worker1에 있어야 합니다."
      - afterFailed: gone
        en: "`labkit explain packet shop1 cart:80` prints the rules. The last rule shows the address that replaces the service's address. If you have restarted kube-proxy, it has corrected the rules, so kill it and restart cart once more."
        ko: "`labkit explain packet shop1 cart:80`을 실행하면 규칙이 나옵니다. 마지막 규칙에 패킷이 Service의 주소 대신 어디로 가는지 적혀 있습니다. kube-proxy를 이미 다시 시작했다면 규칙이 고쳐진 것입니다. kube-proxy를 죽이고 cart를 한 번 더 재시작하세요."
      - afterFailed: gone
        en: "It is the address after --to-destination. If a cart pod has that address (see `kubectl get pods -o wide`), kube-proxy is running on worker1 again. Kill it, and restart cart once more."
        ko: "--to-destination 뒤의 주소입니다. `kubectl get pods -o wide`에서 cart의 Pod가 그 주소를 갖고 있다면 worker1의 kube-proxy가 다시 실행 중인 것입니다. kube-proxy를 죽이고 cart를 한 번 더 재시작하세요."
    checks:
      - id: cut-off
        title: {en: The shop on worker1 can no longer reach cart, ko: worker1의 shop1이 cart에 연결하지 못했다}
        points: 4
        eventually: 20s
        cel:
          # If cart had no pods, the message would be "Connection refused". One or two timeouts are normal while cart restarts.
          cel: "failures.exists(f, f.message.contains('timed out') && f.count >= 3)"
          objects: {failures: &failures {kind: Event, fieldSelector: "involvedObject.name=shop1,reason=Unhealthy"}}
      - id: gone
        title: {en: You found the address to which worker1 sends the requests, ko: worker1이 요청을 보내는 주소를 찾았다}
        points: 4
        after: [cut-off]
        live: true
        answer:
          id: gone
          # The addresses that cart had before the current one, with and without the port.
          oneOf:
            cel: >-
              (cart.filter(e, has(e.value.subsets) && has(e.value.subsets[0].addresses)).map(e, e.value.subsets[0].addresses[0].ip)
              + cart.filter(e, has(e.value.subsets) && has(e.value.subsets[0].addresses)).map(e, e.value.subsets[0].addresses[0].ip + ':80'))
              .filter(gone, !pods.exists(p, has(p.status.podIP) && gone in [p.status.podIP, p.status.podIP + ':80']))
            history: {cart: /registry/services/endpoints/default/cart}
            objects: {pods: {kind: Pod, labelSelector: app=cart}}
  - id: repair
    title: {en: Reconnect the shop, ko: 다시 연결하기}
    hints:
      - afterFailed: reaches
        en: "cart is fine, and so is the shop. Which component has to correct the rules on worker1?"
        ko: "cart도 shop1도 멀쩡합니다. worker1의 규칙은 누가 고쳐야 할까요?"
      - afterFailed: reaches
        en: "Run `labkit fault start kubeProxy/worker1`. If you deleted the shop1 pod, recreate it on worker1 with its readiness probe, or run `labkit reset` to start over."
        ko: "`labkit fault start kubeProxy/worker1`을 실행하세요. Pod shop1을 지웠다면 readiness 프로브까지 넣어 worker1에 다시 만드세요. `labkit reset`으로 처음부터 다시 시작해도 됩니다."
    checks:
      - id: reaches
        title: {en: The shop on worker1 can reach cart again, ko: worker1의 shop1이 다시 cart에 연결된다}
        points: 4
        eventually: 30s
        cel:
          cel: "shop != null && shop.spec.nodeName == 'worker1' && has(shop.spec.containers[0].readinessProbe) && shop.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True') && failures.exists(f, f.message.contains('timed out') && f.count >= 3)"
          objects:
            shop: {kind: Pod, name: shop1}
            failures: *failures
