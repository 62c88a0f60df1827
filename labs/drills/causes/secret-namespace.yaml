# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The Secret is in the wrong namespace
  ko: 엉뚱한 네임스페이스에 있는 Secret
topic: security
level: 1
uses: [payment-secret]
break:
  - kubectl: delete secret payment -n shop
  - kubectl: create secret generic payment --from-literal=key=demo-7f3a
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
repair:
  - kubectl: create secret generic payment -n shop --from-literal=key=demo-7f3a
wrong:
  plain-text:
    - kubectl: set env deployment/frontend -n shop PAYMENT_KEY=demo-7f3a
hints:
  - en: The kubelet cannot create the frontend's containers. The events of a pod say what it lacks.
    ko: kubelet이 frontend의 컨테이너를 만들지 못합니다. 무엇이 없는지는 Pod의 이벤트에 나옵니다.
  - en: Look for the Secret in all namespaces. Where does a pod look for it?
    ko: 모든 네임스페이스에서 Secret을 찾아보세요. Pod는 어디에서 찾을까요?
explanation:
  en: The Secret was recreated without `-n shop`, and ended up in `default`. A pod can refer only to Secrets in its own namespace. Create the Secret in `shop`.
  ko: "`-n shop` 없이 Secret을 다시 만들어 `default`에 생겼습니다. Pod는 자기 네임스페이스의 Secret만 참조할 수 있습니다. `shop`에 Secret을 만들면 됩니다."
find:
  - kubectl describe pods -n shop -l app=frontend --show-events
  - kubectl get secrets -A
