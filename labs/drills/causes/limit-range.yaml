# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A LimitRange rejects the shop's pods
  ko: 쇼핑몰의 Pod를 거부하는 LimitRange
topic: scheduling
level: 2
break:
  - create:
      manifest:
        apiVersion: v1
        kind: LimitRange
        metadata: {name: sandbox, namespace: shop}
        spec: {limits: [{type: Container, max: {memory: 32Mi}}]}
  - delete: {kind: Pod, namespace: shop, labelSelector: "app in (frontend, backend)"}
repair:
  - kubectl: delete limitrange sandbox -n shop
  - kubectl: rollout restart deployment frontend backend -n shop
  - wait: 1s   # kubectl refuses two restarts within a second
hints:
  - en: The shop's ReplicaSets cannot create pods. Read their events.
    ko: 쇼핑몰의 ReplicaSet이 Pod를 만들지 못합니다. 이벤트를 읽어 보세요.
  - en: A maximum per container comes from a LimitRange. Does the runbook have one?
    ko: 컨테이너별 최댓값은 LimitRange가 정합니다. 런북에 LimitRange가 있나요?
explanation:
  en: A LimitRange for a sandbox was created in the wrong namespace. It allowed 32Mi per container, so the API server rejected the shop's new pods. Delete it, or raise its maximum.
  ko: 샌드박스용 LimitRange가 엉뚱한 네임스페이스에 만들어졌습니다. 컨테이너당 32Mi까지만 허용하므로 API 서버가 쇼핑몰의 새 Pod를 거부했습니다. 지우거나 최댓값을 올리면 됩니다.
find:
  - kubectl get events -n shop --field-selector reason=FailedCreate
  - kubectl describe limitranges -n shop
