# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rest-by-curl
# Sends only the text with PUT, which removes the closing time.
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
      method: PUT
      path: /apis/shop.example/${version}/namespaces/storefront/signs/door
      userAgent: curl
      body:
        apiVersion: shop.example/${version}
        kind: Sign
        metadata: {name: door, resourceVersion: current}
        spec: {text: open}
  - task: your-turn
    only: {scope: Cluster}
    request:
      method: PUT
      path: /apis/shop.example/${version}/signs/door
      userAgent: curl
      body:
        apiVersion: shop.example/${version}
        kind: Sign
        metadata: {name: door, resourceVersion: current}
        spec: {text: open}
answers: {order: [403, 422, 409], method: PATCH}
expect: {fails: [your-turn/kept]}
