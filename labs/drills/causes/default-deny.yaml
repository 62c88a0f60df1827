# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A default-deny policy locks out the customers
  ko: 고객까지 막은 기본 거부 정책
topic: network
level: 1
break:
  - create:
      manifest:
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: hardening, namespace: shop}
        spec: {podSelector: {}, policyTypes: [Ingress]}
repair:
  - kubectl: delete networkpolicy hardening -n shop
right:
  allow-frontend:
    - create:
        manifest:
          apiVersion: networking.k8s.io/v1
          kind: NetworkPolicy
          metadata: {name: frontend, namespace: shop}
          spec: {podSelector: {matchLabels: {app: frontend}}, ingress: [{ports: [{port: 8080}]}]}
wrong:
  allow-all:
    - patch: {kind: NetworkPolicy, namespace: shop, name: hardening, patch: {spec: {ingress: [{}]}}}
hints:
  - en: The customer's request times out. What can drop packets on their way to a pod?
    ko: 고객의 요청이 시간 초과로 끝납니다. Pod로 가는 패킷을 버릴 수 있는 것은 무엇일까요?
  - en: List the network policies. An empty selector selects every pod in the namespace.
    ko: 네트워크 정책 목록을 보세요. 빈 셀렉터는 네임스페이스의 모든 Pod를 선택합니다.
explanation:
  en: The policy `hardening` selected all pods and allowed no incoming traffic. From other pods, a selected pod accepts only the traffic that some policy allows, and none allowed traffic to the frontend. Add such a policy, or remove `hardening`.
  ko: 정책 `hardening`은 모든 Pod를 선택하고 들어오는 트래픽을 전혀 허용하지 않았습니다. 선택된 Pod는 다른 Pod의 트래픽 중 정책이 허용한 것만 받는데, frontend로 가는 트래픽을 허용하는 정책이 없었습니다. 그런 정책을 추가하거나 `hardening`을 지우면 됩니다.
find:
  - kubectl exec deployment/customer -- curl -sS -m 5 http://frontend.shop
  - kubectl describe networkpolicies -n shop
