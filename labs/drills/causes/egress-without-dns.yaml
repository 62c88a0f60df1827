# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: An egress policy blocks DNS
  ko: DNS를 막은 이그레스 정책
topic: network
level: 2
break:
  - create:
      manifest:
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: outbound, namespace: shop}
        spec:
          podSelector: {matchLabels: {app: frontend}}
          policyTypes: [Egress]
          egress: [{to: [{podSelector: {matchLabels: {app: backend}}}]}]
repair:
  - patch:
      kind: NetworkPolicy
      namespace: shop
      name: outbound
      patch:
        spec:
          egress: [{to: [{podSelector: {matchLabels: {app: backend}}}]}, {ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}]
right:
  remove:
    - kubectl: delete networkpolicy outbound -n shop
hints:
  - en: From a frontend pod, call the backend by its name and then by its IP address.
    ko: frontend Pod에서 backend를 이름으로 한 번, IP 주소로 한 번 호출해 보세요.
  - en: A policy limits where the frontend can connect. Which server does it need before it can call the backend?
    ko: frontend가 접속할 수 있는 곳을 정책이 제한합니다. backend를 호출하기 전에 먼저 접속해야 하는 서버는 무엇인가요?
explanation:
  en: The policy `outbound` let the frontend connect only to the backend, so its DNS queries were dropped. Also allow port 53 over UDP and TCP, or remove the policy.
  ko: 정책 `outbound`가 frontend에서 backend로 가는 연결만 허용해 DNS 질의가 버려졌습니다. UDP와 TCP의 53 포트도 허용하거나 정책을 지우면 됩니다.
find:
  - kubectl exec deployment/frontend -n shop -- nslookup backend
  - kubectl describe networkpolicies -n shop
