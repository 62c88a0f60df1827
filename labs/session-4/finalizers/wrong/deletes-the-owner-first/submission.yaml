# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: finalizers
# Uses a plain delete: the Deployment is removed immediately, and the garbage collector deletes the rest.
steps:
  - delete: {kind: Deployment, namespace: shop, name: web}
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
answers: {waits-for: foregroundDeletion, blocker: orders}
expect: {fails: [owner/foreground, your-turn/reports, your-turn/archive]}
