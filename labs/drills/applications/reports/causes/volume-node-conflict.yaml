# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The Jobs select a node that lacks their volume
  ko: 볼륨이 없는 노드를 선택한 Job
topic: scheduling
level: 1
break:
  - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {jobTemplate: {spec: {template: {spec: {nodeSelector: {pool: batch}}}}}}}}
repair:
  - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {jobTemplate: {spec: {template: {spec: {nodeSelector: null}}}}}}}
wrong:
  label-the-node:
    - kubectl: label node worker2 pool=batch
hints:
  - en: The pod of the active Job stays pending. Its event gives a different reason for each node.
    ko: 실행 중인 Job의 Pod가 Pending에 머뭅니다. 이벤트에는 노드마다 다른 이유가 나옵니다.
  - en: Which node does the pod select, and which node does its volume require?
    ko: Pod가 선택하는 노드는 어디이고, 볼륨이 요구하는 노드는 어디인가요?
explanation:
  en: The Jobs were moved to the nodes with `pool=batch`, which is only `worker1`. Their local volume is on `worker2`, and its node affinity also applies to every pod that mounts it. No node met both conditions. Remove the node selector.
  ko: Job을 `pool=batch` 노드로 옮겼는데 이 레이블은 `worker1`에만 있습니다. 로컬 볼륨은 `worker2`에 있고, 볼륨의 노드 어피니티는 그 볼륨을 마운트하는 모든 Pod에 적용됩니다. 두 조건을 모두 만족하는 노드가 없었습니다. 노드 셀렉터를 지우면 됩니다.
find:
  - kubectl get events -n reports --field-selector reason=FailedScheduling
  - kubectl get nodes -L pool
  - kubectl describe pv archive
