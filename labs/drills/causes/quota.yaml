# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The quota allows too few pods
  ko: Pod를 너무 적게 허용하는 쿼터
topic: scheduling
level: 1
uses: [backend-replicas]
break:
  - patch: {kind: ResourceQuota, namespace: shop, name: budget, patch: {spec: {hard: {pods: "1"}}}}
  - wait: 1s
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
repair:
  - patch: {kind: ResourceQuota, namespace: shop, name: budget, patch: {spec: {hard: {pods: "10"}}}}
  - kubectl: rollout restart deployment frontend -n shop
  - kubectl: rollout restart deployment backend -n shop
  - wait: 1s   # kubectl refuses two restarts within a second
wrong:
  no-quota:
    - kubectl: delete quota budget -n shop
hints:
  - en: Some pods were never created. The events of the namespace say why.
    ko: 아예 만들어지지 않은 Pod가 있습니다. 이유는 네임스페이스의 이벤트에 나옵니다.
  - en: Compare the ResourceQuota `budget` with the runbook.
    ko: ResourceQuota `budget`을 런북과 비교하세요.
explanation:
  en: The quota allowed 1 pod instead of 10. A lower quota removes no pods, but the API server rejected their replacements. Correct the quota, and restart the Deployments to skip the wait for the next retry.
  ko: 쿼터가 Pod를 10개가 아닌 1개만 허용했습니다. 쿼터를 낮춰도 기존 Pod는 남지만 새 Pod는 API 서버가 거부합니다. 쿼터를 고치고, 다음 재시도를 기다리지 않도록 Deployment를 재시작하면 됩니다.
find:
  - kubectl get events -n shop --field-selector reason=FailedCreate
