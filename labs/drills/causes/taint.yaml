# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A maintenance taint was left on a node
  ko: 노드에 남은 점검용 테인트
topic: scheduling
level: 1
break:
  - kubectl: taint node worker1 maintenance=true:NoSchedule
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
repair:
  - kubectl: taint node worker1 maintenance-
wrong:
  tolerate:
    - patch: {kind: Deployment, namespace: shop, name: frontend, patch: {spec: {template: {spec: {tolerations: [{operator: Exists}]}}}}}
hints:
  - en: Why does no node accept the frontend's pods? The scheduler says so in their events.
    ko: 왜 어느 노드도 frontend Pod를 받지 않을까요? 스케줄러가 이벤트에 이유를 남깁니다.
  - en: Look at the taints of `worker1`. The maintenance is over.
    ko: "`worker1`의 테인트를 보세요. 점검은 이미 끝났습니다."
explanation:
  en: "`worker1`, the only node of the frontend's pool, kept a `NoSchedule` taint after maintenance. The taint does not affect running pods, but their replacements stayed `Pending`. Remove the taint."
  ko: frontend가 쓸 수 있는 유일한 노드인 `worker1`에 점검 때 건 `NoSchedule` 테인트가 남았습니다. 실행 중인 Pod에는 영향이 없지만 새 Pod는 `Pending`에 머물렀습니다. 테인트를 지우면 됩니다.
find:
  - kubectl describe pods -n shop -l app=frontend --show-events
  - kubectl describe node worker1
