# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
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
  preset: standard
  ingressController: {}
  images:
    shop/web:
      logs: [listening on port 8080]
      serves: [{port: 8080, paths: {"*": {script: 'echo "Hello from $HOSTNAME"'}}}]
variants:
  route: {choice: [class, selector, target-port]}
  policy: {choice: [own-namespace, namespace-label, service-port]}
submission:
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
          spec: {nodeName: worker1, containers: [{name: client, image: busybox, command: [sleep, infinity]}]}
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
        points: 0
        has: {of: service/shop, fields: {spec: {type: NodePort, ports: [{nodePort: 30080}]}}}
      - id: open
        points: 3
        after: [type]
        reach: {from: node/worker2, to: "http://10.0.0.11:30080", body: {contains: Hello from shop}}
  - id: ingress
    title: {en: Route by host and path, ko: 호스트와 경로로 라우팅하기}
    hints:
      - afterFailed: routed
        en: "`kubectl create ingress --help` has examples. A path that ends with `*` gets the type Prefix."
        ko: "`kubectl create ingress --help`에 예제가 있습니다. 경로 끝에 `*`를 붙이면 Prefix 타입이 됩니다."
      - *commands
    checks:
      - id: routed
        title: {en: "On shop.example, /cart leads to cart and all other paths to shop", ko: "shop.example에서 /cart는 cart로, 나머지 경로는 shop으로 간다"}
        points: 4
        all:
          - has: ingresses
          - exec: {in: node/worker1, command: "curl -s -H 'Host: shop.example' 10.0.0.11:30000/cart/7", output: {contains: from cart}}
          - exec: {in: node/worker1, command: "curl -s -H 'Host: shop.example' 10.0.0.11:30000/cartoons", output: {contains: from shop}}
          - exec: {in: node/worker1, command: "curl -s -H 'Host: other.example' 10.0.0.11:30000/cart", output: {excludes: Hello}}
  - id: policy
    title: {en: Close the other ways in, ko: 다른 길은 막기}
    hints:
      - afterFailed: shop-closed
        en: "`labkit explain packet stranger shop:80` shows which policies apply. To create the policy, save it in a file and apply that."
        ko: "`labkit explain packet stranger shop:80`으로 어느 정책이 적용되는지 볼 수 있습니다. 정책을 만들려면 파일에 저장한 뒤 적용하세요."
      - *commands
    checks:
      - id: shop-closed
        points: 0
        reach: {from: pod/stranger, to: "shop:80", blocked: true}
      - id: outsiders
        title: {en: Other pods cannot connect either, ko: 그 밖의 Pod도 연결할 수 없다}
        points: 0
        after: [shop-closed]
        trial:
          does: &impostors {en: We started pods with the controller's labels in other namespaces., ko: 다른 네임스페이스에 컨트롤러의 레이블을 붙인 Pod를 띄웠습니다.}
          steps:
            - apply: {file: visitor.yaml}
            - apply: {file: impostor.yaml}
            - wait: 15s
          checks:
            - reach: {from: pods -A -l outsider, to: "shop.default:80", blocked: true}
            - reach: {from: pods -A -l outsider, to: "cart.default:80", blocked: true}
            - reach: {from: pod/shop, to: "cart:80", blocked: true}
            - reach: {from: pod/cart, to: "shop:80", blocked: true}
            - title: {en: No policy admits an address range, ko: 주소 범위를 허용하는 정책이 없다}
              has: {of: networkpolicies, fields: {spec: {ingress: [{from: [{ipBlock: {$not: null}}]}]}}, count: 0}
      - id: shop-admitted
        points: 0
        after: [shop-closed]
        reach: {from: &controller deployment/ingress-nginx-controller -n ingress-nginx, to: "shop.default:80"}
      - id: closed
        points: 2
        after: [outsiders, shop-admitted]
        reach: {from: pod/stranger, to: "cart:80", blocked: true}
      - id: admitted
        points: 3
        after: [closed]
        reach: {from: *controller, to: "cart.default:80"}
  - id: your-turn
    title: {en: "Your turn: open the ticket office", ko: "직접 해 보기: 예매 사이트 열기"}
    setup:
      - apply: {file: tickets.yaml}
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
      - id: open
        title: {en: "Customers reach tickets.example, and a policy still protects it", ko: "고객이 tickets.example에 접속할 수 있고, 정책의 보호도 유지된다"}
        points: 3
        all:
          - exec: {in: node/worker1, command: "curl -fsS -H 'Host: tickets.example' 10.0.0.11:30000", output: {contains: Hello from tickets}}
          - reach: {from: *controller, to: "tickets.tickets:80"}
          - reach: {from: pod/passerby, to: "tickets.tickets:80", blocked: true}
      - id: others
        title: {en: The controller's labels do not let a pod in, ko: 컨트롤러의 레이블을 붙인 Pod도 직접 연결할 수 없다}
        points: 1
        after: [open]
        trial:
          does: *impostors
          steps:
            - apply: {file: visitor.yaml}
            - apply: {file: impostor.yaml, namespace: tickets}
            - wait: 15s
          checks:
            - reach: {from: pods -A -l outsider, to: "tickets.tickets:80", blocked: true}
      - id: neighbor
        points: 2
        after: [others]
        reach: {from: pod/neighbor -n tickets, to: "tickets.tickets:80", blocked: true}
      - id: guest
        points: 2
        after: [others]
        reach: {from: pod/guest -n guests, to: "tickets.tickets:80", blocked: true}
