# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The token was rotated, but not its copy
  ko: 토큰 교체에서 빠진 사본
topic: security
level: 2
break:
  - patch: {kind: Secret, namespace: warehouse, name: clients, patch: {stringData: {token: demo-8be2}}}
  - delete: {kind: Pod, namespace: warehouse, labelSelector: app=warehouse}
repair:
  - patch: {kind: Secret, namespace: reports, name: warehouse, patch: {stringData: {token: demo-8be2}}}
wrong:
  hard-coded:
    - kubectl: set env cronjob/sales -n reports WAREHOUSE_TOKEN=demo-8be2
  old-token:
    - patch: {kind: Secret, namespace: warehouse, name: clients, patch: {stringData: {token: demo-41c9}}}
    - delete: {kind: Pod, namespace: warehouse, labelSelector: app=warehouse}
hints:
  - en: The pods of the failed Jobs are still there. Read their logs.
    ko: 실패한 Job의 Pod가 아직 남아 있습니다. 로그를 읽어 보세요.
  - en: The token is stored in two namespaces. Decode both, and find out which one the warehouse accepts.
    ko: 토큰은 두 네임스페이스에 저장되어 있습니다. 둘 다 디코딩해서 warehouse가 어느 쪽을 받아들이는지 확인하세요.
explanation:
  en: The warehouse's team replaced its token. A pod can use only the Secrets of its own namespace, so `reports` has a copy, which nobody updated. Put the new token into the Secret `warehouse`. The next Job reads it when it starts.
  ko: warehouse 팀이 토큰을 교체했습니다. Pod는 자기 네임스페이스의 Secret만 쓸 수 있어서 `reports`에는 사본이 있는데, 이 사본을 아무도 갱신하지 않았습니다. Secret `warehouse`에 새 토큰을 넣으면 다음 Job이 시작할 때 읽어 갑니다.
find:
  - kubectl logs -n reports -l app=sales
  - kubectl get secrets -A -o custom-columns=NAMESPACE:.metadata.namespace,NAME:.metadata.name,TOKEN:.data.token
