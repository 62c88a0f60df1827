# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: open-the-door, number: "5.10"}
title: {en: Open the door, ko: 클러스터의 문 열기}
minutes: 25
picture: application
objectives:
  - en: You can publish an application with a node port or an Ingress, and restrict access to it with a network policy.
    ko: 노드 포트나 Ingress로 애플리케이션을 공개하고, 네트워크 정책으로 접근을 제한할 수 있습니다.
  - en: You can find where a request stops between the ingress controller and the pod.
    ko: 인그레스 컨트롤러에서 Pod로 가는 요청이 어디에서 멈추는지 찾을 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2}
  network: {}
  ingressController: {}
  images:
    shop/web:
      logs: [listening on port 8080]
      serves: [{port: 8080, paths: {"*": {script: 'echo "Hello from $HOSTNAME"'}}}]
variants:
  route: {choice: [class, selector, target-port]}
  policy: {choice: [own-namespace, namespace-label, service-port]}
submission:
  allow: [create, apply, replace, patch, delete, scale, request, kubectl, node, fault, heal, stop, start, wait, fastForward]
  continues: ["4029479468296248211"]
setup:
  - patch: {kind: Service, namespace: ingress-nginx, name: ingress-nginx-controller, patch: {spec: {ports: [{port: 80, nodePort: 30000}]}}}
  - apply:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: shop, labels: {app: shop}}
          spec: &web {nodeName: worker2, containers: [{name: web, image: shop/web, ports: [{containerPort: 8080}]}]}
        - {apiVersion: v1, kind: Pod, metadata: {name: cart, labels: {app: cart}}, spec: *web}
        - apiVersion: v1
          kind: Pod
          metadata: {name: stranger}
          spec: &client {nodeName: worker1, containers: [{name: client, image: busybox, command: [sleep, infinity]}]}
  - kubectl: expose pod shop --port=80 --target-port=8080
  - kubectl: expose pod cart --port=80 --target-port=8080
  - kubectl: wait --for=condition=Ready pod --all
  - kubectl: rollout status deployment/coredns -n kube-system
  - wait: 2s
tasks:
  - id: node-port
    title: {en: Open a node port, ko: 노드 포트 열기}
    hints:
      - afterFailed: type
        en: "The Service needs two changes: its `type`, and the `nodePort` of its port."
        ko: "Service에서 두 곳을 바꿔야 합니다. `type`과 포트의 `nodePort`입니다."
      - &commands
        en: "`labkit task --commands` shows the command."
        ko: "`labkit task --commands`로 명령을 볼 수 있습니다."
    checks:
      - id: type
        title: {en: The Service shop has the type NodePort and the node port 30080, ko: Service shop의 타입이 NodePort이고 노드 포트가 30080이다}
        points: 0
        cel:
          cel: "shop != null && shop.spec.type == 'NodePort' && shop.spec.ports.exists(port, port.nodePort == 30080)"
          objects: {shop: {kind: Service, name: shop}}
        says:
          - {when: shop == null, en: There is no Service shop., ko: Service shop이 없습니다.}
          - {when: "shop.spec.type != 'NodePort'", en: "The Service shop has the type ${shop.spec.type}.", ko: "Service shop의 타입은 ${shop.spec.type}입니다."}
          - {en: "The Service shop has the node port ${shop.spec.ports[0].nodePort}.", ko: "Service shop의 노드 포트는 ${shop.spec.ports[0].nodePort}입니다."}
      - id: open
        title: {en: The shop answers on node port 30080 of worker1, ko: shop이 worker1의 노드 포트 30080에서 응답한다}
        points: 3
        after: [type]
        eventually: 10s
        reach: {from: {node: worker2}, to: "http://10.0.0.11:30080", body: {contains: Hello from shop}}
  - id: ingress
    title: {en: Route by host and path, ko: 호스트와 경로로 라우팅하기}
    hints:
      - afterFailed: prefixes
        en: "`kubectl create ingress --help` has examples. A path that ends with `*` gets the type Prefix."
        ko: "`kubectl create ingress --help`에 예제가 있습니다. 경로 끝에 `*`를 붙이면 Prefix 타입이 됩니다."
      - *commands
    checks:
      - id: prefixes
        title: {en: An Ingress routes the prefixes / and /cart to their Services, ko: Ingress가 접두사 /와 /cart를 각 Service로 보낸다}
        points: 0
        cel:
          cel: >-
            [['shop', '', '/'], ['cart', '/cart', '/cart/']].all(route, ingresses.exists(i, i.spec.?rules.orValue([]).exists(rule,
            rule.?http.?paths.orValue([]).exists(p, p.pathType != 'Exact' && p.?path.orValue('') in [route[1], route[2]]
            && p.backend.?service.?name.orValue('') == route[0]))
            && i.spec.rules.all(rule, rule.?host.orValue('') in ['', 'shop.example'])))
          objects: {ingresses: {kind: Ingress}}
        says:
          - {when: ingresses.size() == 0, en: There is no Ingress in the namespace default., ko: 네임스페이스 default에 Ingress가 없습니다.}
          - when: "ingresses.all(i, i.spec.?rules.orValue([]).exists(rule, !(rule.?host.orValue('') in ['', 'shop.example'])))"
            en: The Ingress has a rule for a host other than shop.example.
            ko: Ingress에 shop.example이 아닌 호스트의 규칙이 있습니다.
          - en: One of the two routes is missing, leads to another Service, has the path type Exact, or is in an Ingress with another host.
            ko: 두 규칙 가운데 빠졌거나, 다른 Service로 가거나, 경로 타입이 Exact이거나, 다른 호스트가 적힌 Ingress에 들어 있는 것이 있습니다.
      - id: routed
        title: {en: "On shop.example, /cart leads to cart and all other paths to shop", ko: "shop.example에서 /cart는 cart로, 나머지 경로는 shop으로 간다"}
        points: 4
        after: [prefixes]
        eventually: 10s
        exec:
          in: {node: worker1}
          # Prints the first request that goes astray.
          command: |
            pod() { curl -s -H "Host: $1" 10.0.0.11:30000$2 | sed -n 's/^Hello from \([a-z]*\).*/\1/p'; }
            for path in /cart /cart/items /cart/7; do [ "$(pod shop.example $path)" = cart ] || { echo "cart $path"; exit 1; }; done
            for path in / /books /cartoons; do [ "$(pod shop.example $path)" = shop ] || { echo "shop $path"; exit 1; }; done
            for path in / /cart; do [ -z "$(pod other.example $path)" ] || { echo other; exit 1; }; done
        says:
          - when: "output.startsWith('other')"
            en: Requests for other hosts, such as other.example, reach the pods too.
            ko: other.example 같은 다른 호스트의 요청도 Pod에 도착합니다.
          - en: "A request for shop.example${output.trim().split(' ')[1]} does not reach the pod ${output.split(' ')[0]}."
            ko: "shop.example${output.trim().split(' ')[1]} 요청이 Pod ${output.split(' ')[0]}에 도착하지 않습니다."
  - id: policy
    title: {en: Close the other ways in, ko: 다른 길은 막기}
    hints:
      - afterFailed: shop-closed
        en: "`labkit explain packet stranger shop:80` shows which policies apply. To create the policy, save it in a file and apply that."
        ko: "`labkit explain packet stranger shop:80`으로 어느 정책이 적용되는지 볼 수 있습니다. 정책을 만들려면 파일에 저장한 뒤 적용하세요."
      - *commands
    checks:
      - id: shop-closed
        title: {en: stranger cannot connect to shop, ko: stranger가 shop에 연결할 수 없다}
        points: 0
        eventually: 10s
        reach: {from: {pod: stranger}, to: "shop:80", blocked: true}
      - id: no-addresses
        title: &only-controller {en: The policies admit only the controller's namespace, ko: 정책이 컨트롤러의 네임스페이스만 허용한다}
        points: 0
        after: [shop-closed]
        cel:
          # Policies select each server, and each of their peers has a namespace selector that matches no other namespace.
          cel: &guarded >-
            pods.filter(pod, pod.spec.containers[0].image == 'shop/web').map(pod, pod.metadata.?labels.orValue({})).map(labels, policies.filter(p,
              'Ingress' in p.spec.policyTypes && p.spec.?podSelector.?matchLabels.orValue({}).all(k, labels[?k].orValue('') == p.spec.podSelector.matchLabels[k])
              && p.spec.?podSelector.?matchExpressions.orValue([]).all(e, (e.operator in ['In', 'Exists'])
                == (e.key in labels && (!has(e.values) || labels[e.key] in e.values)))))
            .all(own, own.size() > 0 && own.all(p, p.spec.?ingress.orValue([]).all(rule, has(rule.from) && rule.from.all(peer, !has(peer.ipBlock)
              && (has(peer.namespaceSelector) && !namespaces.map(n, n.metadata.labels).exists(labels,
                peer.namespaceSelector.?matchLabels.orValue({}).all(k, labels[?k].orValue('') == peer.namespaceSelector.matchLabels[k])
                && peer.namespaceSelector.?matchExpressions.orValue([]).all(e, (e.operator in ['In', 'Exists'])
                  == (e.key in labels && (!has(e.values) || labels[e.key] in e.values)))))))))
          objects:
            pods: {kind: Pod}
            policies: {kind: NetworkPolicy}
            namespaces: &other-namespaces {kind: Namespace, labelSelector: "kubernetes.io/metadata.name!=ingress-nginx"}
        says:
          - &by-address
            when: "policies.exists(p, p.spec.?ingress.orValue([]).exists(rule, rule.?from.orValue([]).exists(peer, has(peer.ipBlock))))"
            en: A policy has an ipBlock. An address does not show which namespace a client is in.
            ko: ipBlock이 있는 정책이 있습니다. 주소로는 클라이언트가 어느 네임스페이스에 있는지 알 수 없습니다.
          - &own-namespace
            when: "policies.exists(p, p.spec.?ingress.orValue([]).exists(rule, rule.?from.orValue([]).exists(peer, !has(peer.namespaceSelector))))"
            en: A policy has a peer without a namespaceSelector, which admits pods from the policy's own namespace.
            ko: namespaceSelector가 없는 from 항목이 있어서, 정책이 속한 네임스페이스의 Pod도 허용됩니다.
          - en: No policy selects shop and cart for ingress, or a policy admits a namespace other than ingress-nginx.
            ko: shop과 cart를 선택하는 ingress 정책이 없거나, ingress-nginx가 아닌 네임스페이스를 허용하는 정책이 있습니다.
      - id: outsiders
        title: {en: Other pods cannot connect either, ko: 그 밖의 Pod도 연결할 수 없다}
        points: 0
        after: [no-addresses]
        hint:
          en: "The policy must protect shop and cart themselves, and allow only the controller's namespace. Each item under `from` admits clients on its own."
          ko: "정책은 shop과 cart 쪽에서 컨트롤러의 네임스페이스만 허용해야 합니다. `from`의 항목 가운데 하나만 맞아도 연결이 허용됩니다."
        trial:
          does:
            en: "We started two pods with the controller's labels: visitor in a new namespace, and impostor in default."
            ko: 컨트롤러와 레이블이 같은 Pod 두 개를 실행했습니다. visitor는 새 네임스페이스에, impostor는 default에 있습니다.
          steps:
            - kubectl: create namespace newcomers
            - wait: 1s
            - create:
                manifest:
                  - &visitor
                    apiVersion: v1
                    kind: Pod
                    metadata:
                      name: visitor
                      namespace: newcomers
                      labels: &disguise {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/component: controller}
                    spec: *client
                  - apiVersion: v1
                    kind: Pod
                    metadata: {name: impostor, labels: *disguise}
                    spec: &impostor {nodeName: worker2, containers: [{name: client, image: busybox, command: [sleep, infinity]}]}
            - kubectl: wait --for=condition=Ready pod/visitor -n newcomers
            - kubectl: wait --for=condition=Ready pod/impostor
            # The network plugin needs a moment to learn the addresses.
            - wait: 3s
          checks:
            - id: shop
              title: {en: visitor cannot connect to shop, ko: visitor가 shop에 연결할 수 없다}
              reach: {from: {namespace: newcomers, pod: visitor}, to: "shop.default:80", blocked: true}
            - id: cart
              title: {en: visitor cannot connect to cart, ko: visitor가 cart에 연결할 수 없다}
              reach: {from: {namespace: newcomers, pod: visitor}, to: "cart.default:80", blocked: true}
            - id: impostor-shop
              title: {en: impostor cannot connect to shop, ko: impostor가 shop에 연결할 수 없다}
              reach: {from: {pod: impostor}, to: "shop:80", blocked: true}
            - id: impostor-cart
              title: {en: impostor cannot connect to cart, ko: impostor가 cart에 연결할 수 없다}
              reach: {from: {pod: impostor}, to: "cart:80", blocked: true}
      - id: shop-admitted
        title: {en: The ingress controller can still connect to shop, ko: 인그레스 컨트롤러는 여전히 shop에 연결할 수 있다}
        points: 0
        after: [shop-closed]
        hint: &admit
          en: "A policy sees the namespace of the client and the port of the pod, not the port of the Service."
          ko: "정책은 클라이언트의 네임스페이스와 Pod의 포트를 봅니다. Service의 포트가 아닙니다."
        reach: {from: &controller {namespace: ingress-nginx, labelSelector: app.kubernetes.io/name=ingress-nginx}, to: "shop.default:80"}
        says:
          - en: The ingress controller cannot reach the Service shop on port 80.
            ko: 인그레스 컨트롤러가 Service shop의 80번 포트에 연결할 수 없습니다.
      - id: closed
        title: {en: stranger cannot connect to cart, ko: stranger가 cart에 연결할 수 없다}
        points: 2
        after: [outsiders, shop-admitted]
        eventually: 10s
        reach: {from: {pod: stranger}, to: "cart:80", blocked: true}
      - id: admitted
        title: {en: The ingress controller can still connect to cart, ko: 인그레스 컨트롤러는 여전히 cart에 연결할 수 있다}
        points: 3
        after: [closed]
        hint: *admit
        reach: {from: *controller, to: "cart.default:80"}
        says:
          - en: The ingress controller cannot reach the Service cart on port 80.
            ko: 인그레스 컨트롤러가 Service cart의 80번 포트에 연결할 수 없습니다.
  - id: your-turn
    title: {en: "Your turn: open the ticket office", ko: "직접 해 보기: 예매 사이트 열기"}
    setup:
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: tickets}}
            - {apiVersion: v1, kind: Namespace, metadata: {name: guests}}
            - {apiVersion: v1, kind: Pod, metadata: {name: tickets, namespace: tickets, labels: {app: tickets}}, spec: *web}
            - {apiVersion: v1, kind: Pod, metadata: {name: neighbor, namespace: tickets}, spec: *client}
            - {apiVersion: v1, kind: Pod, metadata: {name: passerby}, spec: *client}
            # Whoever creates a pod chooses its labels, so a policy must not trust them in every namespace.
            - apiVersion: v1
              kind: Pod
              metadata: {name: guest, namespace: guests, labels: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/component: controller}}
              spec: *client
            - apiVersion: v1
              kind: Service
              metadata: &tickets {name: tickets, namespace: tickets}
              spec: {selector: {app: tickets}, ports: [{port: 80, targetPort: 8080}]}
            - apiVersion: networking.k8s.io/v1
              kind: Ingress
              metadata: *tickets
              spec:
                rules:
                  - host: tickets.example
                    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: tickets, port: {number: 80}}}}]}
            - {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: *tickets, spec: {podSelector: {}}}
      # The annotation would show the manifests without the mistakes.
      - kubectl: annotate service,ingress,networkpolicy tickets -n tickets kubectl.kubernetes.io/last-applied-configuration-
      - only: {route: class}
        patch: {kind: Ingress, namespace: tickets, name: tickets, patch: {spec: {ingressClassName: public}}}
      - only: {route: selector}
        patch: {kind: Service, namespace: tickets, name: tickets, patch: {spec: {selector: {tier: web}}}}
      - only: {route: target-port}
        patch: {kind: Service, namespace: tickets, name: tickets, patch: {spec: {ports: [{port: 80, targetPort: 80}]}}}
      - only: {policy: own-namespace}
        patch:
          kind: NetworkPolicy
          namespace: tickets
          name: tickets
          patch: {spec: {ingress: [{from: [{podSelector: {matchLabels: {app.kubernetes.io/name: ingress-nginx}}}]}]}}
      - only: {policy: namespace-label}
        patch:
          kind: NetworkPolicy
          namespace: tickets
          name: tickets
          patch: {spec: {ingress: [{from: [{namespaceSelector: {matchLabels: {name: ingress-nginx}}}]}]}}
      - only: {policy: service-port}
        patch:
          kind: NetworkPolicy
          namespace: tickets
          name: tickets
          patch: {spec: {ingress: [{from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ingress-nginx}}}], ports: [{port: 80}]}]}}
      - wait: 5s
    explanation:
      en: >-
        With this controller, the status code shows how far a request got: no rule (404), no endpoint (503), no answer (504), or a closed port (502).
        A policy applies to pods, not to Services, so it must match the client's namespace and the pod's port.
      ko: >-
        이 컨트롤러에서는 상태 코드를 보면 요청이 어디까지 갔는지 알 수 있습니다. 규칙이 없으면 404, 엔드포인트가 없으면 503, 응답이 없으면 504, 포트가 닫혀 있으면 502입니다.
        정책은 Service가 아니라 Pod에 적용되므로, 클라이언트의 네임스페이스를 정확히 선택하고 Pod의 포트를 적어야 합니다.
    hints:
      - afterFailed: open
        en: "Follow the request from the Ingress to the pod. If the status code changes after a repair, you are one step further."
        ko: "Ingress에서 Pod까지 요청을 따라가 보세요. 무언가를 고친 뒤 상태 코드가 바뀌었다면 한 단계 나아간 것입니다."
      - en: "404: the controller has no rule for the request. 503: the Service has no endpoint. 504: the packets are dropped. 502: the port is closed. Read `kubectl describe ingress,service,networkpolicy -n tickets`."
        ko: "404는 컨트롤러에 맞는 규칙이 없다는 뜻이고, 503은 Service에 엔드포인트가 없다는 뜻입니다. 504는 패킷이 버려진 것이고, 502는 포트가 닫힌 것입니다. `kubectl describe ingress,service,networkpolicy -n tickets`의 출력을 읽어 보세요."
      - en: "Compare the Ingress with `kubectl get ingressclass`, and the Service's selector and targetPort with the pod. The policy needs a namespaceSelector with a label that the namespace ingress-nginx has, and must allow the pod's port."
        ko: "Ingress는 `kubectl get ingressclass`의 출력과, Service의 셀렉터와 targetPort는 Pod와 비교하세요. 정책은 네임스페이스 ingress-nginx에 실제로 있는 레이블을 namespaceSelector로 선택하고, Pod의 포트를 허용해야 합니다."
    checks:
      - id: port
        title: {en: The Service tickets has the port 80, ko: Service tickets의 포트가 80이다}
        points: 0
        cel:
          cel: "tickets != null && tickets.spec.ports.exists(port, port.port == 80)"
          objects: {tickets: {kind: Service, namespace: tickets, name: tickets}}
        says:
          - {when: tickets == null, en: There is no Service tickets., ko: Service tickets가 없습니다.}
          - {en: "The Service tickets has the port ${tickets.spec.ports[0].port}.", ko: "Service tickets의 포트는 ${tickets.spec.ports[0].port}입니다."}
      - id: backend
        title: {en: The Ingress leads to the Service tickets, ko: Ingress가 Service tickets로 이어진다}
        points: 0
        cel:
          cel: >-
            [ingresses.map(i, i.spec.?rules.orValue([])).flatten().filter(rule, rule.?host.orValue('') == 'tickets.example')].all(rules,
            rules.size() > 0 && rules.all(rule, rule.?http.?paths.orValue([{}]).all(p, p.?backend.?service.?name.orValue('') == 'tickets')))
          objects: {ingresses: {kind: Ingress, allNamespaces: true}}
        says:
          - en: No Ingress has a rule for tickets.example, or such a rule does not lead to the Service tickets.
            ko: tickets.example의 규칙이 있는 Ingress가 없거나, 그 규칙이 Service tickets로 이어지지 않습니다.
      - id: guarded
        title: *only-controller
        points: 0
        hint:
          en: "Anyone who creates a pod can give it the controller's labels. Protect the pod tickets itself, and allow only the controller's namespace."
          ko: "Pod를 만드는 사람은 누구나 컨트롤러와 같은 레이블을 붙일 수 있습니다. Pod tickets 쪽에서 컨트롤러의 네임스페이스만 허용하세요."
        cel:
          cel: *guarded
          objects:
            pods: {kind: Pod, namespace: tickets}
            policies: {kind: NetworkPolicy, namespace: tickets}
            namespaces: *other-namespaces
        says:
          - *by-address
          - *own-namespace
          - en: No policy selects the pod tickets for ingress, or a policy admits a namespace other than ingress-nginx.
            ko: Pod tickets를 선택하는 ingress 정책이 없거나, ingress-nginx가 아닌 네임스페이스를 허용하는 정책이 있습니다.
      - id: open
        title: {en: Customers reach tickets.example, ko: 고객이 tickets.example에 접속할 수 있다}
        points: 3
        after: [port, backend, guarded]
        eventually: 10s
        exec:
          in: {node: worker1}
          command: "curl -s -H 'Host: tickets.example' 10.0.0.11:30000"
          output: {contains: Hello from tickets}
        says:
          - when: "output.contains('<title>')"
            en: "The controller answers with the error ${output.split('<title>')[1].split('<')[0]}."
            ko: "컨트롤러가 오류로 응답합니다: ${output.split('<title>')[1].split('<')[0]}"
          - {when: "output == ''", en: The request gets no response., ko: 요청에 응답이 없습니다.}
          - {en: The response does not come from the pod tickets., ko: Pod tickets가 보낸 응답이 아닙니다.}
      - id: service
        title: {en: The ingress controller can connect to the Service tickets, ko: 인그레스 컨트롤러가 Service tickets에 연결할 수 있다}
        points: 0
        after: [open]
        eventually: 10s
        reach: {from: *controller, to: "tickets.tickets:80"}
        says:
          - en: The ingress controller cannot reach the Service tickets on port 80.
            ko: 인그레스 컨트롤러가 Service tickets의 80번 포트에 연결할 수 없습니다.
      - id: others
        title: {en: The controller's labels do not let a pod in, ko: 컨트롤러의 레이블을 붙인 Pod도 직접 연결할 수 없다}
        points: 1
        after: [service]
        hint:
          en: "Each policy, and each item under `from`, admits clients on its own. Remove those that allow anything but the controller's namespace."
          ko: "어느 정책이든 `from`의 항목 하나만 맞으면 연결이 허용됩니다. 컨트롤러의 네임스페이스 말고 다른 것을 허용하는 항목은 지우세요."
        trial:
          does:
            en: "We started two pods with the controller's labels: visitor in a new namespace, and impostor in tickets."
            ko: 컨트롤러와 레이블이 같은 Pod 두 개를 실행했습니다. visitor는 새 네임스페이스에, impostor는 tickets에 있습니다.
          steps:
            - kubectl: create namespace newcomers
            - wait: 1s
            - create:
                manifest:
                  - *visitor
                  - {apiVersion: v1, kind: Pod, metadata: {name: impostor, namespace: tickets, labels: *disguise}, spec: *impostor}
            - kubectl: wait --for=condition=Ready pod/visitor -n newcomers
            - kubectl: wait --for=condition=Ready pod/impostor -n tickets
            - wait: 3s
          checks:
            - id: impostor
              title: {en: impostor cannot connect to tickets, ko: impostor가 tickets에 연결할 수 없다}
              reach: {from: {namespace: tickets, pod: impostor}, to: "tickets.tickets:80", blocked: true}
            - id: visitor
              title: {en: visitor cannot connect to tickets, ko: visitor가 tickets에 연결할 수 없다}
              reach: {from: {namespace: newcomers, pod: visitor}, to: "tickets.tickets:80", blocked: true}
            - id: passerby
              title: {en: A pod in the namespace default cannot connect to tickets, ko: 네임스페이스 default의 Pod가 tickets에 연결할 수 없다}
              reach: {from: {pod: passerby}, to: "tickets.tickets:80", blocked: true}
      - id: neighbor
        title: {en: neighbor cannot connect to tickets directly, ko: neighbor가 tickets에 직접 연결할 수 없다}
        points: 2
        after: [others]
        eventually: 10s
        hint:
          en: "The site works, but other pods can bypass the ingress controller. A policy must select the pod tickets, and no policy may allow them."
          ko: "사이트는 열렸지만 다른 Pod가 인그레스 컨트롤러를 우회할 수 있습니다. Pod tickets를 선택하는 정책이 있어야 하고, 어느 정책도 다른 Pod를 허용하면 안 됩니다."
        reach: {from: {namespace: tickets, pod: neighbor}, to: "tickets.tickets:80", blocked: true}
      - id: guest
        title: {en: guest cannot connect to tickets directly, ko: guest가 tickets에 직접 연결할 수 없다}
        points: 2
        after: [others]
        eventually: 10s
        reach: {from: {namespace: guests, pod: guest}, to: "tickets.tickets:80", blocked: true}
