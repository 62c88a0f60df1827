# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: finalizers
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
    kubectl: delete pod ${user} -n billing
  - only: {cause: finalizer}
    kubectl: patch pod reports-0 -n billing --type=merge -p '{"metadata":{"finalizers":null}}'
  - only: {cause: grace-period}
    kubectl: delete pod reports-0 -n billing --grace-period=1 --wait=false
answers: {waits-for: foregroundDeletion, blocker: orders}
equivalent:
  - mutants: [status.stuck]
    because:
      en: The task is about the name of the blocking object, which the probe takes from the solution.
      ko: 이 과제의 핵심은 삭제를 막는 오브젝트의 이름이고, 프로브는 그 답을 모범 답안에서 가져옵니다.
