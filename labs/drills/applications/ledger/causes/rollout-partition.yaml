# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A partition holds two members at the old release
  ko: 두 멤버를 이전 릴리스에 묶어 둔 파티션
topic: workloads
level: 2
order: -20
uses: [ledger-2]
break:
  - kubectl: set image statefulset/ledger -n finance ledger=finance/ledger:1.9
  - kubectl: rollout status statefulset/ledger -n finance --timeout=120s
  - patch: {kind: StatefulSet, namespace: finance, name: ledger, patch: {spec: {updateStrategy: {rollingUpdate: {partition: 2}}}}}
  - kubectl: rollout undo statefulset/ledger -n finance
  - kubectl: rollout status statefulset/ledger -n finance --timeout=120s
repair:
  - patch: {kind: StatefulSet, namespace: finance, name: ledger, patch: {spec: {updateStrategy: {rollingUpdate: {partition: 0}}}}}
wrong:
  edit-pods:
    - kubectl: set image pod/ledger-0 pod/ledger-1 -n finance ledger=finance/ledger:2.${release}
  delete-pods:
    - kubectl: delete pods --all -n finance --wait=false
hints:
  - en: Two members do not know the path that the accountant requests. Which image does each pod run?
    ko: 두 멤버가 accountant가 요청하는 경로를 모릅니다. Pod마다 어떤 이미지를 실행하고 있나요?
  - en: The StatefulSet considers its rollout complete. Read its `updateStrategy`.
    ko: StatefulSet은 롤아웃이 끝났다고 봅니다. `updateStrategy`를 읽어 보세요.
explanation:
  en: "The release was tried on one member with `partition: 2`, and the rollout was never continued. Pods with a lower ordinal keep the old revision, even if you delete them, and release 1.9 lacks the API that the accountant uses. Set the partition to 0."
  ko: "`partition: 2`로 멤버 하나에만 새 릴리스를 시험한 뒤 롤아웃을 이어 가지 않았습니다. 순번이 그보다 작은 Pod는 삭제해도 이전 리비전으로 다시 만들어지고, 릴리스 1.9에는 accountant가 쓰는 API가 없습니다. 파티션을 0으로 바꾸면 됩니다."
find:
  - kubectl get pods -n finance -o custom-columns=NAME:.metadata.name,IMAGE:.spec.containers[0].image
  - kubectl get statefulset ledger -n finance -o jsonpath='{.spec.updateStrategy}'
