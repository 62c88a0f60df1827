# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The service account's token is not mounted
  ko: 마운트되지 않은 서비스 어카운트 토큰
topic: security
level: 2
uses: [backend-account]
break:
  - patch: {kind: ServiceAccount, namespace: shop, name: backend, patch: {automountServiceAccountToken: false}}
  - delete: {kind: Pod, namespace: shop, labelSelector: app=backend}
repair:
  - patch: {kind: ServiceAccount, namespace: shop, name: backend, patch: {automountServiceAccountToken: true}}
  - kubectl: rollout restart deployment backend -n shop
  - wait: 1s   # kubectl refuses two restarts within a second
right:
  in-the-pod:
    - patch: {kind: Deployment, namespace: shop, name: backend, patch: {spec: {template: {spec: {automountServiceAccountToken: true}}}}}
hints:
  - en: The backend's log names a missing file. What normally puts it there?
    ko: backend의 로그에 파일이 없다고 나옵니다. 이 파일은 원래 어떻게 생기나요?
  - en: Both a pod and its service account can turn off the token. A change affects only new pods.
    ko: 토큰 마운트는 Pod에서도, 서비스 어카운트에서도 끌 수 있습니다. 변경은 새 Pod에만 적용됩니다.
explanation:
  en: "The account had `automountServiceAccountToken: false`, so the backend had no credentials for the API server. Turn the setting on and replace the pod, because the token's volume is added when a pod is created."
  ko: "어카운트에 `automountServiceAccountToken: false`가 있어 backend에 API 서버용 자격 증명이 없었습니다. 토큰 볼륨은 Pod를 만들 때 추가되므로, 설정을 켠 뒤 Pod를 교체해야 합니다."
find:
  - kubectl logs deployment/backend -n shop
  - kubectl get serviceaccount backend -n shop -o yaml
