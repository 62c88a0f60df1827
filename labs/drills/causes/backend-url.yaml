# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The frontend calls a backend in another namespace
  ko: 다른 네임스페이스의 backend를 호출하는 frontend
topic: network
level: 1
uses: [frontend-config]
break:
  - patch: {kind: ConfigMap, namespace: shop, name: frontend, patch: {data: {backend-url: "http://backend.staging"}}}
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
repair:
  - patch: {kind: ConfigMap, namespace: shop, name: frontend, patch: {data: {backend-url: "http://backend"}}}
  - kubectl: rollout restart deployment frontend -n shop
  - wait: 1s   # kubectl refuses two restarts within a second
right:
  full-name:
    - patch: {kind: ConfigMap, namespace: shop, name: frontend, patch: {data: {backend-url: "http://backend.shop.svc.cluster.local"}}}
    - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
hints:
  - en: Which address does the frontend call, and where does it get that address?
    ko: frontend는 어느 주소를 호출하나요? 그 주소는 어디에서 가져오나요?
  - en: Correct the ConfigMap `frontend`. Running containers keep their old variables.
    ko: ConfigMap `frontend`를 고치세요. 실행 중인 컨테이너의 환경 변수는 바뀌지 않습니다.
explanation:
  en: The ConfigMap had the address `backend.staging`, which means the Service `backend` in the namespace `staging`. Correct it and restart the frontend, because variables are set only when a container starts.
  ko: ConfigMap에 적힌 `backend.staging`은 `staging` 네임스페이스의 Service `backend`를 뜻합니다. 환경 변수는 컨테이너가 시작할 때만 정해지므로, 주소를 고친 뒤 frontend를 재시작해야 합니다.
find:
  - kubectl exec deployment/customer -- curl -sS -m 5 http://frontend.shop
  - kubectl get configmap frontend -n shop -o yaml
