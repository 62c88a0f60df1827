# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A node has lost its label
  ko: 레이블이 사라진 노드
topic: scheduling
level: 1
break:
  - kubectl: label node worker1 pool-
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
repair:
  - kubectl: label node worker1 pool=web
wrong:
  no-selector:
    - patch: {kind: Deployment, namespace: shop, name: frontend, patch: {spec: {template: {spec: {nodeSelector: null}}}}}
hints:
  - en: What do the frontend's pods require of a node? Read their events.
    ko: frontend Pod는 노드에 무엇을 요구하나요? 이벤트를 읽어 보세요.
  - en: Compare the node selector with `kubectl get nodes --show-labels` and with the runbook.
    ko: 노드 셀렉터를 `kubectl get nodes --show-labels`의 결과, 그리고 런북과 비교하세요.
explanation:
  en: The frontend requires a node with the label `pool=web`, and `worker1` had lost it. No node passed the scheduler's filters, so the new pods stayed `Pending`. Label `worker1` again.
  ko: frontend는 `pool=web` 레이블이 있는 노드를 요구하는데 `worker1`에서 이 레이블이 사라졌습니다. 스케줄러의 필터를 통과하는 노드가 없어 새 Pod가 `Pending`에 머물렀습니다. 레이블을 다시 붙이면 됩니다.
find:
  - kubectl describe pods -n shop -l app=frontend --show-events
  - kubectl get nodes -L pool
