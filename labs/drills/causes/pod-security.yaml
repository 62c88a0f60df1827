# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The namespace enforces a stricter Pod Security level
  ko: 더 엄격해진 Pod 보안 수준
topic: security
level: 2
break:
  - kubectl: label namespace shop pod-security.kubernetes.io/enforce=restricted --overwrite
  - delete: {kind: Pod, namespace: shop, labelSelector: "app in (frontend, backend)"}
repair:
  - kubectl: label namespace shop pod-security.kubernetes.io/enforce=baseline --overwrite
  - kubectl: rollout restart deployment frontend backend -n shop
  - wait: 1s   # kubectl refuses two restarts within a second
wrong:
  no-level:
    - kubectl: label namespace shop pod-security.kubernetes.io/enforce-
hints:
  - en: The shop's ReplicaSets cannot create pods. Read their events.
    ko: 쇼핑몰의 ReplicaSet이 Pod를 만들지 못합니다. 이벤트를 읽어 보세요.
  - en: A label of the namespace sets the Pod Security level. Compare it with the runbook.
    ko: Pod 보안 수준은 네임스페이스의 레이블로 정합니다. 런북과 비교하세요.
explanation:
  en: The namespace enforced `restricted`, which the shop's pods do not meet. Running pods are left alone, but new ones were rejected. Return to `baseline`, and next time try a stricter level in `warn` mode first.
  ko: 네임스페이스가 쇼핑몰의 Pod로는 만족할 수 없는 `restricted` 수준을 강제했습니다. 실행 중인 Pod는 그대로 두지만 새 Pod는 거부됩니다. `baseline`으로 되돌리고, 수준을 높일 때는 `warn` 모드로 먼저 시험하세요.
find:
  - kubectl get events -n shop --field-selector reason=FailedCreate
  - kubectl get namespace shop --show-labels
