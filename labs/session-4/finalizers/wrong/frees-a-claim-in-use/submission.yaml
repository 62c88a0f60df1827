# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: finalizers
# Removes the claim's finalizer while a pod uses it, and deletes that pod only afterwards.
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
    kubectl: patch pvc archive -n billing --type=merge -p '{"metadata":{"finalizers":null}}'
  - kubectl: delete pod ${user} reports-0 -n billing --force --wait=false
  - only: {cause: finalizer}
    kubectl: patch pod reports-0 -n billing --type=merge -p '{"metadata":{"finalizers":null}}'
answers: {waits-for: foregroundDeletion, blocker: orders}
expect: {fails: [your-turn/protected]}
