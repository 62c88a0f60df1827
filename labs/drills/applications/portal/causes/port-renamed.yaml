# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The Service's port was renamed
  ko: 이름이 바뀐 Service 포트
topic: network
level: 1
break:
  - patch: {kind: Service, namespace: portal, name: courses, patch: {spec: {ports: [{port: 80, name: web}]}}}
repair:
  - patch: {kind: Service, namespace: portal, name: courses, patch: {spec: {ports: [{port: 80, name: http}]}}}
right:
  by-number:
    - kubectl: >-
        patch ingress portal -n portal --type=json
        -p '[{"op": "replace", "path": "/spec/rules/0/http/paths/1/backend/service/port", "value": {"number": 80}}]'
hints:
  - en: The status 503 means that the ingress controller has no endpoint for a rule. Does the Service itself answer?
    ko: 상태 코드 503은 인그레스 컨트롤러가 그 규칙의 엔드포인트를 찾지 못했다는 뜻입니다. Service에 직접 요청하면 응답하나요?
  - en: An Ingress names a Service and one of its ports. Compare both with the Service `courses`.
    ko: Ingress는 Service와 그 포트 하나를 지정합니다. 둘 다 Service `courses`와 비교하세요.
explanation:
  en: The port of the Service `courses` was renamed from `http` to `web`. Clients that use its number noticed nothing, but the Ingress refers to it by name, and found no endpoints. Make the two names match, or use the number.
  ko: Service `courses`의 포트 이름이 `http`에서 `web`으로 바뀌었습니다. 포트 번호를 쓰는 클라이언트에는 영향이 없었지만, 이름으로 참조하는 Ingress는 엔드포인트를 찾지 못했습니다. 두 이름을 맞추거나 번호를 쓰면 됩니다.
find:
  - kubectl describe ingress portal -n portal
  - kubectl describe service courses -n portal
