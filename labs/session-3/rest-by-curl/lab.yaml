# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: rest-by-curl, number: "3.1"}
title: {en: REST by curl, ko: curl로 REST API 다루기}
minutes: 25
objectives:
  - en: You can tell from a status code how far a request got in the API server.
    ko: 상태 코드를 보고 요청이 API 서버의 어느 단계까지 갔는지 알 수 있습니다.
  - en: You can see the HTTP requests that kubectl sends, and send them yourself.
    ko: kubectl이 보내는 HTTP 요청을 확인하고 직접 보낼 수 있습니다.
cluster:
  etcd: {members: 1}
  # As on most clusters, a request without credentials is treated as system:anonymous, which has almost no permissions.
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
variants:
  scope: {choice: [Namespaced, Cluster]}
  version: {choice: [v1alpha1, v1beta2, v2]}
  closes: {integer: [17, 23]}
submission:
  continues: ["7398046807836960177", "1725580858301323521"]
setup:
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec: {containers: [{name: web, image: nginx}]}
tasks:
  - id: create
    title: {en: Create a pod with curl, ko: curl로 Pod 만들기}
    hints:
      - afterFailed: anonymous
        en: "Send pod.json once before you add your certificate to the `api` file. If you have already added it, leave it out for one request: run `grep -v admin.pem api > anonymous`, and send the request with `-K anonymous`."
        ko: "인증서를 api 파일에 넣기 전에 pod.json을 한 번 보내 보세요. 이미 넣었다면 요청 한 번만 인증서 없이 보내면 됩니다: grep -v admin.pem api > anonymous 다음에 같은 명령을 -K anonymous로 실행하세요."
      - afterFailed: invalid
        en: "Use your certificate to send the pod that has no containers."
        ko: "컨테이너가 없는 Pod를 인증서와 함께 보내세요."
      - afterFailed: taken
        en: "Send a pod that is named web and has a container, while the original web pod still exists. If you have already deleted it, send this pod twice."
        ko: "처음부터 있던 web을 지우지 않은 채로, 컨테이너가 있고 이름이 web인 Pod를 보내세요. 이미 지웠다면 그 Pod를 두 번 보내세요."
      - afterFailed: created
        en: "A pod that kubectl creates does not count. If you have created shop with kubectl, delete it and send it with curl."
        ko: "kubectl로 만든 Pod는 인정되지 않습니다. shop을 kubectl로 만들었다면 지우고 curl로 다시 보내세요."
      - afterFailed: created
        en: "The new pod must be named shop. The table of problems shows how to write such a pod.json."
        ko: "새 Pod의 이름은 shop이어야 합니다. 그런 pod.json을 만드는 방법은 본문의 표에 있습니다."
      - afterFailed: order
        en: "There are three error responses, and each has a code near the end. Fix only the problem that the message describes, and send the request again."
        ko: "거부는 세 번이고, 응답 끝부분마다 code가 있습니다. 메시지가 말하는 잘못 하나만 고치고 다시 보내세요."
      - afterFailed: order
        en: "The first code concerns your identity, the second the pod's fields, and the third its name."
        ko: "첫 번째 코드는 보낸 사람, 두 번째는 Pod의 필드, 세 번째는 이름에 대한 것입니다."
    checks:
      - id: anonymous
        title: {en: A request without credentials was rejected, ko: 인증서 없는 요청이 거부되었다}
        points: 1
        requests: {client: curl, by: "system:anonymous", verb: create, resource: pods, code: 403}
      - id: invalid
        title: {en: A pod without containers was rejected, ko: 컨테이너가 없는 Pod가 거부되었다}
        points: 1
        requests: {client: curl, verb: create, resource: pods, code: 422}
      - id: taken
        title: {en: A second pod with the same name was rejected, ko: 이름이 같은 두 번째 Pod가 거부되었다}
        points: 1
        requests: {client: curl, verb: create, resource: pods, code: 409}
      - id: created
        points: 3
        changed: {of: pod/shop, how: created, client: curl}
      - id: order
        title: {en: You know the order of the errors, ko: 거부되는 순서를 맞혔다}
        points: 4
        after: [anonymous, invalid, taken]
        answer: {form: {type: list, of: number, length: 3}, equals: "[403, 422, 409]", penalty: 2, freeTries: 2}
  - id: kubectl
    title: {en: Inspect the requests that kubectl sends, ko: kubectl이 보내는 요청 보기}
    hints:
      - afterFailed: labelled
        en: "`kubectl label --help` has examples. Add `-v=6` to see the requests."
        ko: "`kubectl label --help`에 예제가 있습니다. 요청을 보려면 `-v=6`을 붙이세요."
      - afterFailed: method
        en: "With -v=6, kubectl prints one line for each request. Reading the pod is a GET. Which method is on the next line?"
        ko: "-v=6을 주면 kubectl이 요청마다 한 줄씩 출력합니다. Pod를 읽는 요청은 GET입니다. 그다음 줄의 메서드는 무엇인가요?"
      - afterFailed: deleted
        en: "The URL of a single pod is the URL of the pod collection followed by /web. curl's option `-X` sets the method. If web is already gone, create it again and delete it with curl."
        ko: "Pod 하나의 URL은 Pod 전체의 URL 뒤에 /web을 붙인 것입니다. 메서드는 curl의 `-X` 옵션으로 정합니다. web이 이미 없다면 다시 만든 뒤 curl로 지우세요."
    checks:
      - id: labelled
        title: {en: kubectl added the label tier=front to the shop pod, ko: kubectl로 Pod shop에 tier=front 레이블을 붙였다}
        points: 1
        changed: {of: pod/shop .metadata.labels.tier, to: {metadata: {labels: {tier: front}}}, client: kubectl}
      - id: method
        title: {en: You know which method changed the pod, ko: 레이블을 바꾼 메서드를 맞혔다}
        points: 2
        after: [labelled]
        answer:
          form:
            type: choice
            options: [GET, POST, PUT, PATCH, DELETE]
            aliases: {POST: [HTTP POST, 포스트], PUT: [HTTP PUT, 풋], PATCH: [HTTP PATCH, 패치]}
          equals: "'PATCH'"
          penalty: 1
      - id: deleted
        points: 2
        after: [labelled]
        changed: {of: pod/web, how: deleted, client: curl}
  - id: your-turn
    title: {en: "Your turn: open the shop with curl", ko: "직접 해 보기: curl로 가게 열기"}
    setup:
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: storefront}}
            - apiVersion: apiextensions.k8s.io/v1
              kind: CustomResourceDefinition
              metadata: {name: signs.shop.example}
              spec:
                group: shop.example
                scope: ${scope}
                names: {kind: Sign, plural: signs}
                versions:
                  - name: ${version}
                    served: true
                    storage: true
                    schema:
                      openAPIV3Schema:
                        type: object
                        properties:
                          spec: {type: object, properties: {text: {type: string}, closesAt: {type: integer}}}
      - wait: 1s
      - kubectl: |
          create -n storefront -f -
          apiVersion: shop.example/${version}
          kind: Sign
          metadata: {name: door}
          spec: {text: closed, closesAt: ${closes}}
    hints:
      - en: "The API describes itself. GET /apis lists the groups, and GET /apis/GROUP/VERSION lists the resources of a group."
        ko: "API는 자기 구조를 알려 줍니다. GET /apis에는 그룹이, GET /apis/GROUP/VERSION에는 그 그룹의 리소스가 나옵니다."
      - en: "The URL is /apis/GROUP/VERSION/signs/door. If the resource is namespaced, /namespaces/NAME comes before /signs. A 415 response lists the content types that the server accepts."
        ko: "URL은 /apis/GROUP/VERSION/signs/door입니다. 네임스페이스에 속하는 리소스라면 /signs 앞에 /namespaces/NAME이 들어갑니다. 415 응답에는 서버가 받는 Content-Type이 나옵니다."
      - en: "GET the sign into a file, edit it, and send it back with `-X PUT -d @FILE`. Or change the Content-Type in the `api` file to application/merge-patch+json, and PATCH only the text."
        ko: "간판을 GET으로 파일에 저장해 고친 다음 `-X PUT -d @FILE`로 돌려보내세요. 또는 `api` 파일의 Content-Type을 application/merge-patch+json으로 바꾸고 text만 PATCH로 보내세요."
    explanation:
      en: "The URL of every object follows from its group, version, namespace (if it has one), resource and name. kubectl learns the groups and resources from the server, so it can handle kinds that it has never seen. A PUT carries the whole object, and a PATCH carries only the change, in the format that its Content-Type names."
      ko: "모든 오브젝트의 URL은 그룹, 버전, 네임스페이스(있는 경우), 리소스, 이름으로 정해집니다. kubectl은 그룹과 리소스를 서버에서 알아내므로 처음 보는 종류도 다룰 수 있습니다. PUT은 오브젝트 전체를, PATCH는 바뀐 부분만 Content-Type에 적힌 형식으로 보냅니다."
    checks:
      - id: sent
        title: {en: You changed the text to open with curl, ko: curl로 문구를 open으로 바꾸었다}
        points: 0
        hint:
          en: If the text is already open, set it back to closed first.
          ko: 문구가 이미 open이라면 먼저 closed로 되돌리세요.
        changed: {of: {kind: Sign, name: door}, field: spec.text, to: {spec: {text: open}}, exceptClient: kubectl}
      - id: kept
        title: {en: The rest of the sign is unchanged, ko: 간판의 나머지 내용은 그대로다}
        points: 3
        after: [sent]
        hint:
          en: "A PUT removes the fields that you leave out. Restore `closesAt: ${closes}`."
          ko: "PUT에서 빠뜨린 필드는 지워집니다. `closesAt: ${closes}` 필드를 되살리세요."
        has: {of: Sign/door -n storefront, fields: {spec: {closesAt: "${closes}"}}}
      - id: open
        points: 6
        after: [kept]
        has: {of: Sign/door -n storefront, fields: {spec: {text: open}}}
