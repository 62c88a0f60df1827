# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The role grants the wrong verb
  ko: 엉뚱한 동사를 허용한 Role
topic: security
level: 1
break:
  - patch:
      kind: Role
      namespace: shop
      name: read-prices
      patch: {rules: [{apiGroups: [""], resources: [configmaps], resourceNames: [prices], verbs: [list]}]}
repair:
  - patch:
      kind: Role
      namespace: shop
      name: read-prices
      patch: {rules: [{apiGroups: [""], resources: [configmaps], resourceNames: [prices], verbs: [get]}]}
wrong:
  cluster-admin:
    - kubectl: create clusterrolebinding backend --clusterrole=cluster-admin --serviceaccount=shop:backend
  also-patch:
    - patch:
        kind: Role
        namespace: shop
        name: read-prices
        patch: {rules: [{apiGroups: [""], resources: [configmaps], resourceNames: [prices], verbs: [get, patch]}]}
  old-prices:
    - patch: {kind: Role, namespace: shop, name: read-prices, patch: {rules: [{apiGroups: [""], resources: [configmaps], resourceNames: [prices], verbs: [get]}]}}
    - patch: {kind: ConfigMap, namespace: shop, name: prices, patch: {data: {list: "tea 4, coffee 5"}}}
hints:
  - en: Why does the backend have no prices? Read its log.
    ko: backend에 왜 가격 정보가 없을까요? 로그를 읽어 보세요.
  - en: Compare the verb in the error with the Role `read-prices`.
    ko: 오류에 나온 동사를 Role `read-prices`와 비교하세요.
explanation:
  en: The Role allowed `list`, but a request for the URL of one object needs `get`, so the backend got a 403. Allow `get`, which takes effect without a restart.
  ko: Role은 `list`를 허용했지만 오브젝트 하나의 URL을 요청하려면 `get`이 필요하므로 backend는 403을 받았습니다. `get`을 허용하면 재시작 없이 적용됩니다.
find:
  - kubectl logs deployment/backend -n shop
  - kubectl describe role read-prices -n shop
