# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The image tag does not exist
  ko: 존재하지 않는 이미지 태그
topic: workloads
level: 1
uses: [frontend-image]
break:
  - kubectl: set image deployment/frontend -n shop frontend=shop/frontend:1.40
repair:
  - kubectl: set image deployment/frontend -n shop frontend=shop/frontend:1.4
right:
  undo:
    - kubectl: rollout undo deployment/frontend -n shop
hints:
  - en: Have the frontend's containers started? Read the events of a pod.
    ko: frontend의 컨테이너가 시작되었나요? Pod의 이벤트를 읽어 보세요.
  - en: The kubelet cannot pull the image. Compare its tag with the runbook.
    ko: kubelet이 이미지를 받지 못합니다. 태그를 런북과 비교하세요.
explanation:
  en: A release named the tag `1.40`, which the registry does not have. The `Recreate` strategy removes the old pods first, so none was left to serve. Set the tag to `1.4`.
  ko: 레지스트리에 없는 태그 `1.40`으로 배포했습니다. `Recreate` 전략은 기존 Pod부터 지우므로 응답할 Pod가 남지 않았습니다. 태그를 `1.4`로 고치면 됩니다.
find:
  - kubectl get pods -n shop
  - kubectl describe pods -n shop -l app=frontend --show-events
