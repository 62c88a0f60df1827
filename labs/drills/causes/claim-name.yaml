# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The pod names a claim that does not exist
  ko: 존재하지 않는 클레임을 지정한 Pod
topic: storage
level: 1
break:
  - patch:
      kind: Deployment
      namespace: shop
      name: backend
      patch: {spec: {template: {spec: {volumes: [{name: orders, persistentVolumeClaim: {claimName: orders-data}}]}}}}
repair:
  - patch:
      kind: Deployment
      namespace: shop
      name: backend
      patch: {spec: {template: {spec: {volumes: [{name: orders, persistentVolumeClaim: {claimName: orders}}]}}}}
wrong:
  empty-dir:
    - patch:
        kind: Deployment
        namespace: shop
        name: backend
        patch: {spec: {template: {spec: {volumes: [{name: orders, persistentVolumeClaim: null, emptyDir: {}}]}}}}
hints:
  - en: What is the backend's pod waiting for? Read its events.
    ko: backend Pod는 무엇을 기다리고 있나요? 이벤트를 읽어 보세요.
  - en: Compare the pod's `claimName` with `kubectl get pvc -n shop`.
    ko: Pod의 `claimName`을 `kubectl get pvc -n shop`의 결과와 비교하세요.
explanation:
  en: The backend referred to the claim `orders-data`, but the claim is named `orders`. The scheduler does not place a pod whose claim is missing. Correct `claimName`.
  ko: backend는 클레임 `orders-data`를 참조했지만 실제 이름은 `orders`입니다. 스케줄러는 클레임이 없는 Pod를 배치하지 않습니다. `claimName`을 고치면 됩니다.
find:
  - kubectl describe pods -n shop -l app=backend
  - kubectl get pvc -n shop
