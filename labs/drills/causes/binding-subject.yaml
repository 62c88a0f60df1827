# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The role is bound to an account in another namespace
  ko: 다른 네임스페이스의 어카운트에 바인딩된 Role
topic: security
level: 2
break:
  - patch:
      kind: RoleBinding
      namespace: shop
      name: read-prices
      patch: {subjects: [{kind: ServiceAccount, name: backend, namespace: staging}]}
repair:
  - patch:
      kind: RoleBinding
      namespace: shop
      name: read-prices
      patch: {subjects: [{kind: ServiceAccount, name: backend, namespace: shop}]}
right:
  new-binding:
    - kubectl: create rolebinding backend -n shop --role=read-prices --serviceaccount=shop:backend
    - kubectl: delete rolebinding read-prices -n shop
wrong:
  keeps-staging:
    - kubectl: create rolebinding backend -n shop --role=read-prices --serviceaccount=shop:backend
  view:
    - kubectl: create rolebinding backend -n shop --clusterrole=view --serviceaccount=shop:backend
  all-users:
    - kubectl: create rolebinding backend -n shop --role=read-prices --group=system:authenticated
  all-accounts:
    - kubectl: create rolebinding backend -n shop --role=read-prices --group=system:serviceaccounts
  shop-accounts:
    - kubectl: create rolebinding backend -n shop --role=read-prices --group=system:serviceaccounts:shop
hints:
  - en: Read the backend's log. As which user does it call the API server?
    ko: backend의 로그를 읽어 보세요. 어떤 사용자로 API 서버를 호출하나요?
  - en: Compare that user with the subject of the RoleBinding `read-prices`.
    ko: 그 사용자를 RoleBinding `read-prices`의 `subjects`와 비교하세요.
explanation:
  en: The RoleBinding named the account `backend` in `staging`, which is a different user from `backend` in `shop`. The API server does not check that a subject exists. Correct the subject's namespace.
  ko: RoleBinding에 적힌 `staging`의 `backend`는 `shop`의 `backend`와 다른 사용자입니다. API 서버는 바인딩 대상이 실제로 있는지 확인하지 않습니다. 대상의 네임스페이스를 고치면 됩니다.
find:
  - kubectl logs deployment/backend -n shop
  - kubectl describe rolebinding read-prices -n shop
