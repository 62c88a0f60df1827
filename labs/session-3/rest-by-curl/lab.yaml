# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: rest-by-curl, number: "3.1"}
title: {en: REST by curl, ko: curl로 REST API 다루기}
minutes: 15
objectives:
  - en: You can tell from a status code how far a request got in the API server.
    ko: 상태 코드를 보고 요청이 API 서버의 어느 단계까지 갔는지 알 수 있습니다.
  - en: You can see the HTTP requests that kubectl sends, and send them yourself.
    ko: kubectl이 보내는 HTTP 요청을 확인하고 직접 보낼 수 있습니다.
cluster:
  etcd: {members: 1}
  # As on most clusters, a request without credentials is treated as system:anonymous, which has almost no permissions.
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
submission: {allow: [create, apply, replace, patch, delete, request, wait, fastForward, answer]}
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
        en: "The new pod must be named shop. Run `kubectl run shop --image=nginx --dry-run=client -o json > pod.json`, and then send pod.json again."
        ko: "새 Pod의 이름은 shop이어야 합니다: kubectl run shop --image=nginx --dry-run=client -o json > pod.json 다음에 pod.json을 다시 보내세요."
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
        requests: {verb: create, resource: pods, code: 403}
      - id: invalid
        title: {en: A pod without containers was rejected, ko: 컨테이너가 없는 Pod가 거부되었다}
        points: 1
        requests: {verb: create, resource: pods, code: 422}
      - id: taken
        title: {en: A second pod with the same name was rejected, ko: 이름이 같은 두 번째 Pod가 거부되었다}
        points: 1
        requests: {verb: create, resource: pods, code: 409}
      - id: created
        title: {en: The shop pod exists, ko: Pod shop이 있다}
        points: 3
        resource: {of: {kind: Pod, name: shop}}
      - id: order
        title: {en: You know the order of the errors, ko: 거부되는 순서를 맞혔다}
        points: 4
        after: [anonymous, invalid, taken]
        answer: {id: order, equals: "[403, 422, 409]"}
  - id: kubectl
    title: {en: Inspect the requests that kubectl sends, ko: kubectl이 보내는 요청 보기}
    hints:
      - afterFailed: labelled
        en: "kubectl label pod shop tier=front -v=6"
        ko: "kubectl label pod shop tier=front -v=6"
      - afterFailed: method
        en: "With -v=6, kubectl prints one line for each request. Reading the pod is a GET. Which method is on the next line?"
        ko: "-v=6을 주면 kubectl이 요청마다 한 줄씩 출력합니다. Pod를 읽는 요청은 GET입니다. 그다음 줄의 메서드는 무엇인가요?"
      - afterFailed: deleted
        en: "The URL of a single pod is the URL of the pod collection followed by /web. Use the DELETE method: curl -X DELETE"
        ko: "Pod 하나의 URL은 Pod 전체의 URL 뒤에 /web을 붙인 것입니다. 메서드는 DELETE입니다: curl -X DELETE"
    checks:
      - id: labelled
        title: {en: The shop pod has the label tier=front, ko: Pod shop에 tier=front 레이블이 있다}
        points: 1
        resource: {of: {kind: Pod, name: shop}, object: {metadata: {labels: {tier: front}}}}
      - id: method
        title: {en: You know which method changed the pod, ko: 레이블을 바꾼 메서드를 맞혔다}
        points: 2
        answer: {id: method, equals: "'PATCH'"}
      - id: deleted
        title: {en: The web pod is gone, ko: Pod web이 없어졌다}
        points: 2
        after: [labelled]
        resource: {of: {kind: Pod, name: web}, absent: true}
