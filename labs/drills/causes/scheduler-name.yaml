# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The pod names a scheduler that does not exist
  ko: 존재하지 않는 스케줄러를 지정한 Pod
topic: scheduling
level: 2
break:
  - patch: {kind: Deployment, namespace: shop, name: backend, patch: {spec: {template: {spec: {schedulerName: batch-scheduler}}}}}
repair:
  - patch: {kind: Deployment, namespace: shop, name: backend, patch: {spec: {template: {spec: {schedulerName: default-scheduler}}}}}
wrong:
  node-name:
    - patch: {kind: Deployment, namespace: shop, name: backend, patch: {spec: {template: {spec: {nodeName: worker2}}}}}
hints:
  - en: The backend's pod is pending, but has no events. Who should have looked at it?
    ko: backend Pod가 `Pending`인데 이벤트가 없습니다. 이 Pod는 누가 처리해야 하나요?
  - en: Compare `spec.schedulerName` of the backend and the frontend.
    ko: backend와 frontend의 `spec.schedulerName`을 비교하세요.
explanation:
  en: The backend asked for `batch-scheduler`, which does not run in this cluster. The default scheduler ignores such pods, so there was not even an event. Remove `schedulerName`, or set it to `default-scheduler`.
  ko: backend가 이 클러스터에 없는 `batch-scheduler`를 지정했습니다. 기본 스케줄러는 그런 Pod를 무시하므로 이벤트조차 없었습니다. `schedulerName`을 지우거나 `default-scheduler`로 고치면 됩니다.
find:
  - kubectl describe pods -n shop -l app=backend
  - kubectl get deployment backend -n shop -o yaml
