# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The service account was deleted
  ko: 삭제된 서비스 어카운트
topic: security
level: 1
uses: [backend-account]
break:
  - kubectl: delete serviceaccount backend -n shop
  - delete: {kind: Pod, namespace: shop, labelSelector: app=backend}
repair:
  - kubectl: create serviceaccount backend -n shop
  - kubectl: rollout restart deployment backend -n shop
  - wait: 1s   # kubectl refuses two restarts within a second
wrong:
  default-account:
    - kubectl: set serviceaccount deployment backend default -n shop
    - kubectl: create rolebinding default -n shop --role=read-prices --serviceaccount=shop:default
hints:
  - en: The backend's ReplicaSet cannot create its pod. Read its events.
    ko: backend의 ReplicaSet이 Pod를 만들지 못합니다. 이벤트를 읽어 보세요.
  - en: Compare the service accounts in `shop` with the runbook.
    ko: "`shop`의 서비스 어카운트를 런북과 비교하세요."
explanation:
  en: The API server rejects a pod whose service account does not exist. Create the account `backend` again. The RoleBinding refers to it by name, so it gets its permissions back.
  ko: API 서버는 존재하지 않는 서비스 어카운트를 쓰는 Pod를 거부합니다. `backend` 어카운트를 다시 만들면 됩니다. RoleBinding은 이름으로 참조하므로 권한도 되살아납니다.
find:
  - kubectl get events -n shop --field-selector reason=FailedCreate
