# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rest-by-curl
# Fixes all problems before the first request, so the pod exists but no request was rejected.
steps:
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
answers: {order: [403, 422, 409], method: PATCH}
expect: {fails: [create/anonymous, create/invalid, create/taken, your-turn/sent]}
