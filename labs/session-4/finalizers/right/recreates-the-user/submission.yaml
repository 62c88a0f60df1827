# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: finalizers
# Forces the deletion of reports-0, and runs the user of the claim again without it.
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
    kubectl: delete pod reports-0 -n billing --force --wait=false
  - only: {cause: finalizer}
    kubectl: patch pod reports-0 -n billing --type=merge -p '{"metadata":{"finalizers":null}}'
  - kubectl: delete pod ${user} -n billing
  - kubectl: run ${user} -n billing --image=nginx:1.27
answers: {waits-for: foregroundDeletion, blocker: orders}
