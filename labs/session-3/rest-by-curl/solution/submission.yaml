# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rest-by-curl
steps:
  - as: system:anonymous
    at: 1s
    request:
      method: POST
      path: /api/v1/namespaces/default/pods
      userAgent: curl
      body: {apiVersion: v1, kind: Pod, metadata: {name: web}}
  - at: 2s
    request:
      method: POST
      path: /api/v1/namespaces/default/pods
      userAgent: curl
      body: {apiVersion: v1, kind: Pod, metadata: {name: web}}
  - at: 3s
    request:
      method: POST
      path: /api/v1/namespaces/default/pods
      userAgent: curl
      body: {apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: nginx}]}}
  - at: 4s
    request:
      method: POST
      path: /api/v1/namespaces/default/pods
      userAgent: curl
      body: {apiVersion: v1, kind: Pod, metadata: {name: shop}, spec: {containers: [{name: shop, image: nginx}]}}
  - task: kubectl
    request:
      method: PATCH
      path: /api/v1/namespaces/default/pods/shop
      type: merge
      body: {metadata: {labels: {tier: front}}}
  - request: {method: DELETE, path: /api/v1/namespaces/default/pods/web, userAgent: curl}
  - kubectl: get pods
  - task: your-turn
    only: {scope: Namespaced}
    request:
      method: PATCH
      path: /apis/shop.example/${version}/namespaces/storefront/signs/door
      userAgent: curl
      type: merge
      body: {spec: {text: open}}
  - task: your-turn
    only: {scope: Cluster}
    request:
      method: PATCH
      path: /apis/shop.example/${version}/signs/door
      userAgent: curl
      type: merge
      body: {spec: {text: open}}
answers: {order: [403, 422, 409], method: PATCH}
equivalent:
  - mutants: [step-3.request.body.spec.containers.0.image]
    because:
      en: The name web is taken, whatever the container runs.
      ko: 컨테이너가 무엇을 실행하든 web이라는 이름은 이미 쓰이고 있습니다.
  - mutants: [decoy.kubectl]
    because:
      en: The lab is about the requests, not about what the pod runs.
      ko: 이 실습에서 중요한 것은 요청이지 Pod가 실행하는 내용이 아닙니다.
