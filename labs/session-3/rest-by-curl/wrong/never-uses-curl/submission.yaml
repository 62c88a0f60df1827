# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rest-by-curl
# Uses curl only for requests that do not matter or that kubectl should send, and names its field manager curl.
steps:
  - {as: "system:anonymous", request: {method: POST, path: /api/v1/namespaces/default/pods, body: &empty {metadata: {name: web}}}}
  - request: {method: POST, path: /api/v1/namespaces/default/pods, body: *empty}
  - kubectl: run web --image=nginx
  - request:
      method: POST
      path: /api/v1/namespaces/default/pods
      userAgent: curl
      body: {metadata: {name: other}, spec: {containers: [{name: other, image: nginx}]}}
  - kubectl: run shop --image=nginx
  - task: kubectl
    request: {method: PATCH, path: "/api/v1/namespaces/default/pods/shop?fieldManager=me", userAgent: curl, type: merge, body: {metadata: {labels: {tier: front}}}}
  - request: {method: DELETE, path: "/api/v1/namespaces/default/pods/web?dryRun=All", userAgent: curl}
  - kubectl: delete pod web
  - task: your-turn
    kubectl: patch sign door -n storefront --field-manager=curl --type=merge -p '{"spec":{"text":"open"}}'
answers: {order: [403, 422, 409], method: PATCH}
expect: {fails: [create/anonymous, create/invalid, create/taken, create/created, kubectl/labelled, your-turn/sent]}
