# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rest-by-curl
# Opens the sign with server-side apply, as the field manager till.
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
  - task: your-turn
    only: {scope: Namespaced}
    request:
      method: PATCH
      path: /apis/shop.example/${version}/namespaces/storefront/signs/door?fieldManager=till&force=true
      userAgent: curl
      type: apply
      body: &sign {apiVersion: "shop.example/${version}", kind: Sign, metadata: {name: door}, spec: {text: open}}
  - only: {scope: Cluster}
    request: {method: PATCH, path: "/apis/shop.example/${version}/signs/door?fieldManager=till&force=true", userAgent: curl, type: apply, body: *sign}
answers: {order: [403, 422, 409], method: PATCH}
