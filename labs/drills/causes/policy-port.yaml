# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The network policy allows the Service's port, not the pod's
  ko: Pod가 아닌 Service의 포트를 허용한 네트워크 정책
topic: network
level: 2
break:
  - patch:
      kind: NetworkPolicy
      namespace: shop
      name: backend
      patch: {spec: {ingress: [{from: [{podSelector: {matchLabels: {app: frontend}}}], ports: [{port: 80}]}]}}
repair:
  - patch:
      kind: NetworkPolicy
      namespace: shop
      name: backend
      patch: {spec: {ingress: [{from: [{podSelector: {matchLabels: {app: frontend}}}], ports: [{port: 9090}]}]}}
right:
  any-port:
    - patch: {kind: NetworkPolicy, namespace: shop, name: backend, patch: {spec: {ingress: [{from: [{podSelector: {matchLabels: {app: frontend}}}]}]}}}
wrong:
  no-policy:
    - kubectl: delete networkpolicy backend -n shop
  whole-namespace:
    - patch: {kind: NetworkPolicy, namespace: shop, name: backend, patch: {spec: {ingress: [{from: [{podSelector: {}}]}]}}}
hints:
  - en: Requests to the backend time out instead of being refused. What drops packets silently?
    ko: backend로 가는 요청이 거부되지 않고 시간 초과로 끝납니다. 패킷을 조용히 버리는 것은 무엇일까요?
  - en: Read the NetworkPolicy `backend`. Which port does a packet have when it reaches the pod?
    ko: NetworkPolicy `backend`를 읽어 보세요. Pod에 도착한 패킷의 목적지 포트는 몇 번인가요?
explanation:
  en: The policy allowed port 80, the port of the Service. When a packet reaches the pod, its port has already been translated to 9090, so it was dropped. Allow port 9090.
  ko: 정책이 Service의 포트인 80을 허용했습니다. Pod에 도착한 패킷은 포트가 이미 9090으로 바뀌어 있어 버려졌습니다. 9090 포트를 허용하면 됩니다.
find:
  - kubectl exec deployment/customer -- curl -sS -m 5 http://frontend.shop
  - kubectl describe networkpolicy backend -n shop
