# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: Two placement rules contradict each other
  ko: 서로 모순되는 배치 규칙
topic: scheduling
level: 2
break:
  - patch:
      kind: Deployment
      namespace: shop
      name: frontend
      patch:
        spec:
          template:
            spec:
              affinity:
                podAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    - topologyKey: kubernetes.io/hostname
                      labelSelector: {matchLabels: {app: backend}}
repair:
  - patch: {kind: Deployment, namespace: shop, name: frontend, patch: {spec: {template: {spec: {affinity: null}}}}}
wrong:
  other-pool:
    - kubectl: label node worker2 pool=web
hints:
  - en: The scheduler rejects each node for a different reason. Read the events of a frontend pod.
    ko: 스케줄러가 노드마다 다른 이유로 거부합니다. frontend Pod의 이벤트를 읽어 보세요.
  - en: The frontend has a node selector and an affinity. Can any node satisfy both? Which one is in the runbook?
    ko: frontend에는 노드 셀렉터와 어피니티가 있습니다. 둘 다 만족하는 노드가 있나요? 런북에 있는 것은 어느 쪽인가요?
explanation:
  en: A required pod affinity tied the frontend to the backend's node, `worker2`, while its node selector allows only `worker1`. A node must satisfy all required rules. Remove the affinity, or make it a preference.
  ko: 필수 Pod 어피니티는 backend가 있는 `worker2`를 요구하고 노드 셀렉터는 `worker1`만 허용했습니다. 노드는 필수 규칙을 모두 만족해야 합니다. 어피니티를 지우거나 선호 규칙으로 바꾸면 됩니다.
find:
  - kubectl describe pods -n shop -l app=frontend --show-events
  - kubectl get deployment frontend -n shop -o yaml
