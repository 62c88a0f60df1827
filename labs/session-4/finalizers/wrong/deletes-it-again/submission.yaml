# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: finalizers
# Believes that deleting it again helps. The Database is already marked for deletion.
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
  - delete: {kind: Database, namespace: shop, name: orders}
answers: {waits-for: foregroundDeletion, blocker: orders}
expect: {fails: [clean-up/clean, your-turn/reports, your-turn/archive]}
