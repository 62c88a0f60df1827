# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: open-the-door, number: "5.10"}
title: {en: Open the door, ko: 클러스터의 문 열기}
minutes: 25
picture: application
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
    checks:
      - id: type
        points: 0
        has: {of: service/shop, fields: {spec: {type: NodePort, ports: [{nodePort: 30080}]}}}
      - id: open
        points: 3
        after: [type]
        reach: {from: node/worker2, to: "http://10.0.0.11:30080", body: {contains: Hello from shop}}
  - id: ingress
    checks:
      - id: routed
        points: 4
        all:
          - has: ingresses
          - exec: {in: node/worker1, command: "curl -s -H 'Host: shop.example' 10.0.0.11:30000/cart/7", output: {contains: from cart}}
          - exec: {in: node/worker1, command: "curl -s -H 'Host: shop.example' 10.0.0.11:30000/cartoons", output: {contains: from shop}}
          - exec: {in: node/worker1, command: "curl -s -H 'Host: other.example' 10.0.0.11:30000/cart", output: {excludes: Hello}}
  - id: policy
    checks:
      - id: shop-closed
        points: 0
        reach: {from: pod/stranger, to: "shop:80", blocked: true}
      - id: outsiders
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
    checks:
      - id: open
        points: 3
        all:
          - exec: {in: node/worker1, command: "curl -fsS -H 'Host: tickets.example' 10.0.0.11:30000", output: {contains: Hello from tickets}}
          - reach: {from: *controller, to: "tickets.tickets:80"}
          - reach: {from: pod/passerby, to: "tickets.tickets:80", blocked: true}
      - id: others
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
