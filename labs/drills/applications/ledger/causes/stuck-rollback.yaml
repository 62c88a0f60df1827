# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A rollback waits for the broken pod
  ko: 고장 난 Pod를 기다리는 롤백
topic: workloads
level: 2
order: -20
uses: [ledger-2]
break:
  - kubectl: set image statefulset/ledger -n finance ledger=finance/ledger:3.0-rc1
  - wait: 15s
  - kubectl: rollout undo statefulset/ledger -n finance
repair:
  - kubectl: delete pod ledger-2 -n finance
wrong:
  undo-again:
    - kubectl: rollout undo statefulset/ledger -n finance
  restart:
    - kubectl: rollout restart statefulset/ledger -n finance
hints:
  - en: Compare the image of the failing pod with the image in the StatefulSet's template.
    ko: 실패하는 Pod의 이미지와 StatefulSet 템플릿의 이미지를 비교하세요.
  - en: The template is already right. With `OrderedReady`, the controller replaces no pod while one is not ready. What can you do that it does not?
    ko: 템플릿은 이미 올바릅니다. `OrderedReady`에서는 준비되지 않은 Pod가 있으면 컨트롤러가 어떤 Pod도 교체하지 않습니다. 컨트롤러 대신 무엇을 해 줄 수 있을까요?
explanation:
  en: A release candidate was deployed by mistake, crashed in `ledger-2`, and was rolled back. With the policy `OrderedReady`, the controller waits for that pod to become ready before it replaces any pod, even the broken one. Delete the pod, and it returns with the current template.
  ko: 실수로 배포한 릴리스 후보가 `ledger-2`에서 실패해 롤백되었습니다. 그런데 `OrderedReady` 정책에서는 그 Pod가 준비될 때까지 컨트롤러가 고장 난 Pod 자신을 포함해 어떤 Pod도 교체하지 않습니다. Pod를 삭제하면 현재 템플릿으로 다시 만들어집니다.
find:
  - kubectl get pods -n finance -o custom-columns=NAME:.metadata.name,IMAGE:.spec.containers[0].image
  - kubectl get statefulset ledger -n finance -o wide
