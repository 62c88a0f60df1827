# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: open-a-gateway, number: "10.3"}
title: {en: From an Ingress to a Gateway, ko: Ingress에서 Gateway로}
minutes: 30
objectives:
  - en: You can replace an Ingress that has TLS and a rewrite with a Gateway and HTTPRoutes.
    ko: TLS와 경로 재작성을 쓰는 Ingress를 Gateway와 HTTPRoute로 바꿀 수 있습니다.
  - en: You can split requests by weight, and find out from its conditions why a route does not work.
    ko: 요청을 가중치에 따라 나누고, 라우트가 동작하지 않는 이유를 컨디션에서 찾을 수 있습니다.
cluster:
  preset: standard
  nodes: {count: 1}
  network: {loadBalancers: true}
  ingressController: {}
  gatewayController: {}
  images:
    cafe/menu:1.0: {serves: [{port: 8080, paths: {/: {body: "menu 1.0\n"}}}]}
    cafe/menu:2.0: {serves: [{port: 8080, paths: {/: {body: "menu 2.0\n"}}}]}
    cafe/orders: {serves: [{port: 8080, paths: {/: {body: "2 open orders\n"}, /7: {body: "order 7: one latte\n"}}}]}
    cafe/bread: {serves: [{port: 8080, paths: {"*": {body: "fresh bread\n"}}}]}
    guests/login: {serves: [{port: 8080, paths: {"*": {body: "Please enter your password\n"}}}]}
variants:
  cause: {choice: [parent, hostname, port]}
setup:
  - apply: {file: cafe.yaml}
  - kubectl: wait --for=condition=Ready pod --all
  - kubectl: rollout status deployment/coredns -n kube-system
  - wait: 2s
tasks:
  - id: gateway
    title: {en: Open a second entrance, ko: 두 번째 입구 열기}
    hints:
      - afterFailed: programmed
        en: "`kubectl describe gateway cafe` shows the conditions of the Gateway and of each listener. The class is nginx."
        ko: "`kubectl describe gateway cafe`로 Gateway와 각 리스너의 컨디션을 볼 수 있습니다. 클래스는 nginx입니다."
      - afterFailed: trusted
        en: "The listener needs the protocol HTTPS, the port 443, the hostname cafe.example and the Secret cafe-tls."
        ko: "리스너에는 프로토콜 HTTPS, 포트 443, 호스트 이름 cafe.example, Secret cafe-tls가 필요합니다."
    checks:
      - id: programmed
        points: 1
        eventually: 1m
        condition: {of: Gateway/cafe, type: Programmed}
      - id: trusted
        title: {en: The Gateway presents the cafe's certificate, ko: Gateway가 카페의 인증서를 제시한다}
        points: 2
        after: [programmed]
        eventually: 10s
        exec: {in: pod/client, command: "curl -K /curl/new https://cafe.example"}
  - id: route
    title: {en: Move the rules to a route, ko: 규칙을 라우트로 옮기기}
    hints:
      - afterFailed: menu
        en: "`kubectl describe httproute cafe` shows whether the Gateway has accepted the route. A backend's port is that of the Service."
        ko: "`kubectl describe httproute cafe`로 Gateway가 라우트를 수락했는지 볼 수 있습니다. 백엔드의 포트는 Service의 포트입니다."
      - afterFailed: orders
        en: "The order service knows /7, but not /orders/7. Its rule needs a URLRewrite filter that replaces the prefix with /."
        ko: "주문 서비스는 /7만 알고 /orders/7은 모릅니다. 이 규칙에는 접두사를 /로 바꾸는 URLRewrite 필터가 필요합니다."
    checks:
      - id: menu
        title: {en: The Gateway serves the menu, ko: Gateway가 메뉴를 제공한다}
        points: 2
        eventually: 10s
        exec: &menu {in: pod/client, command: "curl -K /curl/new https://cafe.example", output: {contains: menu}}
      - id: orders
        title: {en: /orders and /orders/7 reach the order service without the prefix, ko: /orders와 /orders/7이 접두사 없이 주문 서비스에 전달된다}
        points: 3
        after: [menu]
        eventually: 10s
        exec: &orders
          in: pod/client
          command: curl -K /curl/new https://cafe.example/orders https://cafe.example/orders/7
          output: {matches: "open orders\\s+order 7"}
  - id: redirect
    title: {en: Keep what the Ingress did unasked, ko: Ingress가 알아서 하던 일 옮기기}
    hints:
      - afterFailed: redirects
        en: "The Gateway needs a listener on port 80. Attach only the redirecting route to it: a route without a sectionName attaches to all listeners."
        ko: "Gateway에 80번 포트의 리스너가 필요합니다. 이 리스너에는 리다이렉트하는 라우트만 연결하세요. sectionName이 없는 라우트는 모든 리스너에 연결됩니다."
      - afterFailed: retired
        en: "The Gateway now does all that the Ingress did, so you can delete the Ingress."
        ko: "이제 Ingress가 하던 일을 모두 Gateway가 하므로 Ingress를 삭제해도 됩니다."
    checks:
      - id: redirects
        title: {en: "HTTP redirects to HTTPS, which still serves the menu", ko: "HTTP는 HTTPS로 리다이렉트되고, HTTPS는 여전히 메뉴를 제공한다"}
        points: 3
        eventually: 10s
        all:
          - exec: {in: pod/client, command: "curl -K /curl/new -i http://cafe.example/", output: {contains: "location: https://cafe.example/"}}
          - exec: {in: pod/client, command: "curl -K /curl/new -i http://cafe.example/orders/7", output: {contains: "location: https://cafe.example/orders/7"}}
          - exec: *menu
      - id: retired
        points: 1
        after: [redirects]
        gone: ingress/cafe
  - id: split
    title: {en: Split the requests, ko: 요청 나누기}
    setup:
      - apply: {file: menu-next.yaml}
      - kubectl: wait --for=condition=Ready pod/menu-next
    hints:
      - afterFailed: tenth
        en: "Put both Services into the backendRefs of the menu's rule, each with a weight. Of two rules that match the same requests, only the first gets any."
        ko: "메뉴 규칙의 backendRefs에 두 Service를 모두 넣고 각각 가중치를 주세요. 같은 요청에 일치하는 규칙이 둘이면 첫 번째 규칙만 요청을 받습니다."
    checks:
      - id: tenth
        title: {en: Version 2.0 gets a tenth of the requests for the menu, ko: 메뉴 요청의 10분의 1을 버전 2.0이 받는다}
        points: 4
        trial:
          does: {en: We requested the menu 40 times., ko: 메뉴를 40번 요청해 보았습니다.}
          steps:
            - wait: 10s
            - kubectl: exec client -- sh -c 'for i in $(seq 40); do curl -K /curl/new https://cafe.example; done > /tmp/answers || true'
          checks:
            - title: {en: "36 answers come from version 1.0, and 4 from version 2.0", ko: "응답 36개는 버전 1.0에서, 4개는 버전 2.0에서 온다"}
              exec: {in: pod/client, command: sort /tmp/answers | uniq -c, output: {matches: "\\b36 menu 1.0\\s+4 menu 2.0"}}
  - id: your-turn
    title: {en: "Your turn: share the Gateway", ko: "직접 해 보기: Gateway 함께 쓰기"}
    setup:
      - create: {file: teams.yaml}
      - only: {cause: parent}
        kubectl: >-
          patch httproute bread -n bakery --type=json -p '[{"op": "remove", "path": "/spec/parentRefs/0/namespace"}]'
      - only: {cause: hostname}
        kubectl: >-
          patch httproute bread -n bakery --type=merge -p '{"spec": {"hostnames": ["www.cafe.example"]}}'
      - only: {cause: port}
        kubectl: >-
          patch httproute bread -n bakery --type=json -p '[{"op": "replace", "path": "/spec/rules/0/backendRefs/0/port", "value": 8080}]'
      - wait: 5s
    hints:
      - afterFailed: bread
        en: "Read the conditions in `kubectl describe httproute bread -n bakery`. A route without any names a Gateway that does not exist."
        ko: "`kubectl describe httproute bread -n bakery`에서 컨디션을 읽으세요. 컨디션이 하나도 없다면 없는 Gateway를 가리키고 있는 것입니다."
      - untilPassed: bread
        en: "By default, a listener allows only routes in its own namespace. See `kubectl explain gateway.spec.listeners.allowedRoutes.namespaces`. A selector must match the namespace default, too."
        ko: "리스너는 기본적으로 자기 네임스페이스의 라우트만 허용합니다. `kubectl explain gateway.spec.listeners.allowedRoutes.namespaces`를 보세요. 셀렉터는 default 네임스페이스에도 일치해야 합니다."
      - afterFailed: closed
        en: "With `from: All`, anybody who may create a route can publish a page under the cafe's name. Use a selector."
        ko: "`from: All`이면 라우트를 만들 수 있는 사람은 누구나 카페의 이름으로 페이지를 공개할 수 있습니다. 셀렉터를 쓰세요."
    explanation:
      en: "Both sides must agree: the route names the Gateway and its namespace, and the listener allows the route's namespace."
      ko: "양쪽이 모두 동의해야 합니다. 라우트는 Gateway와 그 네임스페이스를 지정하고, 리스너는 라우트의 네임스페이스를 허용합니다."
    checks:
      - id: bread
        title: {en: "The Gateway serves the bakery's page, and still the cafe's own", ko: Gateway가 베이커리의 페이지와 카페의 기존 페이지를 모두 제공한다}
        points: 4
        eventually: 20s
        all:
          - exec: {in: pod/client, command: "curl -K /curl/new https://cafe.example/bread", output: {contains: fresh bread}}
          - exec: *menu
          - exec: *orders
      - id: closed
        title: {en: The Gateway refuses routes from other namespaces, ko: Gateway가 그 밖의 네임스페이스의 라우트를 거부한다}
        points: 3
        after: [bread]
        trial:
          does: {en: We created a route for the Gateway in a new namespace., ko: 새 네임스페이스에 이 Gateway를 가리키는 라우트를 만들어 보았습니다.}
          steps:
            - kubectl: create namespace strangers
            - create:
                manifest:
                  apiVersion: gateway.networking.k8s.io/v1
                  kind: HTTPRoute
                  metadata: {name: intruder, namespace: strangers}
                  spec: {parentRefs: [{name: cafe, namespace: default}]}
            - wait: 10s
          checks:
            - title: {en: The new route is not accepted, ko: 새 라우트가 수락되지 않는다}
              has: {of: HTTPRoute/intruder -n strangers, fields: {status: {parents: [{conditions: [{type: Accepted, status: "False"}]}]}}}
            - title: {en: The page of the guests is not served, ko: guests의 페이지가 제공되지 않는다}
              exec: {in: pod/client, command: "curl -K /curl/new https://cafe.example/login", output: {excludes: password}}
