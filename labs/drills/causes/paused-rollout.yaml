# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A paused rollout holds back the fix
  ko: 일시 중지된 롤아웃에 막힌 수정
topic: workloads
level: 3
order: 5
uses: [frontend-image]
break:
  - kubectl: set image deployment/frontend -n shop frontend=shop/frontend:1.5
  - wait: 5s
  - kubectl: rollout pause deployment/frontend -n shop
  - kubectl: set image deployment/frontend -n shop frontend=shop/frontend:1.4
repair:
  - kubectl: rollout resume deployment/frontend -n shop
hints:
  - en: Compare the image of the frontend's current ReplicaSet with the image in its Deployment.
    ko: frontend의 현재 ReplicaSet과 Deployment에 적힌 이미지를 비교하세요.
  - en: The Deployment does not roll out its template. Read its conditions.
    ko: Deployment가 템플릿을 롤아웃하지 않습니다. `Conditions`를 읽어 보세요.
explanation:
  en: Someone paused a failing rollout and then corrected the image. A paused Deployment does not roll out changes to its template, so the broken pods stayed. Resume the rollout.
  ko: 누군가 실패한 롤아웃을 일시 중지한 뒤 이미지를 고쳤습니다. 일시 중지된 Deployment는 템플릿 변경을 반영하지 않으므로 고장 난 Pod가 그대로 남았습니다. 롤아웃을 재개하면 됩니다.
find:
  - kubectl get deployments,replicasets -n shop -o wide
  - kubectl describe deployment frontend -n shop
