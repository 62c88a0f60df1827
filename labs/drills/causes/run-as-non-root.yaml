# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The pod forbids root, but the image runs as root
  ko: root를 금지한 Pod와 root로 실행되는 이미지
topic: security
level: 2
break:
  - patch: {kind: Deployment, namespace: shop, name: frontend, patch: {spec: {template: {spec: {securityContext: {runAsNonRoot: true}}}}}}
repair:
  - patch: {kind: Deployment, namespace: shop, name: frontend, patch: {spec: {template: {spec: {securityContext: {runAsUser: 1000}}}}}}
right:
  undo:
    - kubectl: rollout undo deployment/frontend -n shop
hints:
  - en: The kubelet refuses to start the frontend's containers. Read the events of a pod.
    ko: kubelet이 frontend의 컨테이너 시작을 거부합니다. Pod의 이벤트를 읽어 보세요.
  - en: "`runAsNonRoot` only checks the user. Which field of `securityContext` chooses one?"
    ko: "`runAsNonRoot`는 사용자를 검사할 뿐입니다. `securityContext`에서 사용자를 정하는 필드는 무엇인가요?"
explanation:
  en: With `runAsNonRoot`, the kubelet refuses a container that would run as root, which is this image's default. The setting does not choose another user. Add `runAsUser` with an ID other than 0.
  ko: "`runAsNonRoot`가 있으면 kubelet은 root로 실행될 컨테이너를 거부하는데, 이 이미지의 기본 사용자가 root입니다. 이 설정이 사용자를 바꿔 주지는 않습니다. `runAsUser`에 0이 아닌 ID를 지정하면 됩니다."
find:
  - kubectl get pods -n shop
  - kubectl describe pods -n shop -l app=frontend --show-events
