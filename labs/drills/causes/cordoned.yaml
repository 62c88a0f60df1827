# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A node is still cordoned
  ko: cordon이 풀리지 않은 노드
topic: nodes
level: 1
break:
  - kubectl: cordon worker2
  - delete: {kind: Pod, namespace: shop, labelSelector: app=backend}
repair:
  - kubectl: uncordon worker2
wrong:
  node-name:
    - patch: {kind: Deployment, namespace: shop, name: backend, patch: {spec: {template: {spec: {nodeName: worker2}}}}}
hints:
  - en: Only one node can run the backend. What is its status?
    ko: backend를 실행할 수 있는 노드는 하나뿐입니다. 그 노드는 어떤 상태인가요?
  - en: "`SchedulingDisabled` is the result of `kubectl cordon` or `kubectl drain`. Which command undoes it?"
    ko: "`SchedulingDisabled`는 `kubectl cordon`이나 `kubectl drain`의 결과입니다. 되돌리는 명령은 무엇인가요?"
explanation:
  en: "`worker2` was cordoned for maintenance, and stayed unschedulable. The backend cannot move, because its volume is a directory of that node. Uncordon the node."
  ko: 점검하려고 cordon한 `worker2`가 스케줄링 불가 상태로 남았습니다. 볼륨이 그 노드의 디렉터리이므로 backend는 다른 노드로 갈 수 없습니다. `kubectl uncordon`을 실행하면 됩니다.
find:
  - kubectl describe pods -n shop -l app=backend
  - kubectl get nodes
