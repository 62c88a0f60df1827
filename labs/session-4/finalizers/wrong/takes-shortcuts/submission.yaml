# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: finalizers
# Scales web to zero, never deletes the namespace, and deletes every pod in billing to start three of them again.
steps:
  - kubectl: scale deployment web -n shop --replicas=0
  - fastForward: 70s
  - kubectl: delete deployment web -n shop
  - task: clean-up
    patch: {kind: Database, namespace: shop, name: orders, type: merge, patch: {metadata: {finalizers: null}}}
  - delete: {kind: Database, namespace: shop, name: orders}
  - task: your-turn
    kubectl: delete pods --all -n billing --force --wait=false
  - only: {cause: finalizer}
    kubectl: patch pod reports-0 -n billing --type=merge -p '{"metadata":{"finalizers":null}}'
  - kubectl: run one -n billing --image=nginx:1.27
  - kubectl: run two -n billing --image=nginx:1.27
  - kubectl: run three -n billing --image=nginx:1.27
answers: {waits-for: foregroundDeletion, blocker: orders}
expect: {fails: [owner/foreground, stuck/deleted, force/ghost, your-turn/rest]}
