# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The container's command does not exist
  ko: 존재하지 않는 컨테이너 명령
topic: workloads
level: 1
break:
  - patch:
      kind: Deployment
      namespace: shop
      name: backend
      patch: {spec: {template: {spec: {containers: [{name: backend, command: [/app/start.sh]}]}}}}
repair:
  - patch:
      kind: Deployment
      namespace: shop
      name: backend
      patch: {spec: {template: {spec: {containers: [{name: backend, command: null}]}}}}
right:
  right-path:
    - patch:
        kind: Deployment
        namespace: shop
        name: backend
        patch: {spec: {template: {spec: {containers: [{name: backend, command: [/app/start]}]}}}}
hints:
  - en: The backend's container fails before it writes a log. Read the description of its pod.
    ko: backend의 컨테이너가 로그를 남기기도 전에 실패합니다. `kubectl describe`로 Pod를 살펴보세요.
  - en: The Deployment sets a `command`. Does the image need one?
    ko: Deployment에 `command`가 지정되어 있습니다. 이 이미지에 필요한 설정인가요?
explanation:
  en: A `command` replaces the image's entrypoint. This one named a file that the image does not have, so the runtime could not start the container. Remove `command`.
  ko: "`command`는 이미지의 엔트리포인트를 대체합니다. 이미지에 없는 파일을 지정했으므로 런타임이 컨테이너를 시작하지 못했습니다. `command`를 지우면 됩니다."
find:
  - kubectl get pods -n shop
  - kubectl describe pods -n shop -l app=backend
