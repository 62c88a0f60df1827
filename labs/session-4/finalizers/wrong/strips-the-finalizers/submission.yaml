# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: finalizers
# Removes the finalizers of both objects. The pods that they were waiting for remain.
steps:
  - delete: {kind: Deployment, namespace: shop, name: web, propagation: Foreground}
  - fastForward: 70s
  - {task: stuck, delete: {kind: Namespace, name: shop}}
  - fastForward: 1m
  - task: force
    request:
      method: PUT
      path: /api/v1/namespaces/shop/finalize
      body: {apiVersion: v1, kind: Namespace, metadata: {name: shop}, spec: {finalizers: []}}
  - {task: clean-up, create: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: shop}}}}
  - patch: {kind: Database, namespace: shop, name: orders, type: merge, patch: {metadata: {finalizers: null}}}
  - task: your-turn
    kubectl: patch statefulset reports -n billing --type=merge -p '{"metadata":{"finalizers":null}}'
  - kubectl: patch pvc archive -n billing --type=merge -p '{"metadata":{"finalizers":null}}'
answers: {waits-for: foregroundDeletion, blocker: orders}
expect: {fails: [your-turn/protected, your-turn/reports]}
