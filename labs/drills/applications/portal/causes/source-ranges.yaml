# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The load balancer admits only the office network
  ko: 사무실 네트워크만 허용하는 로드 밸런서
topic: security
level: 3
break:
  - patch: {kind: Service, namespace: ingress-nginx, name: ingress-nginx-controller, patch: {spec: {loadBalancerSourceRanges: [198.51.100.0/24]}}}
repair:
  - patch: {kind: Service, namespace: ingress-nginx, name: ingress-nginx-controller, patch: {spec: {loadBalancerSourceRanges: null}}}
right:
  everyone:
    - patch: {kind: Service, namespace: ingress-nginx, name: ingress-nginx-controller, patch: {spec: {loadBalancerSourceRanges: [0.0.0.0/0]}}}
wrong:
  this-student:
    - patch: {kind: Service, namespace: ingress-nginx, name: ingress-nginx-controller, patch: {spec: {loadBalancerSourceRanges: [10.0.0.0/8]}}}
hints:
  - en: The requests time out, and none appears in the ingress controller's log. Send one to the controller's cluster IP instead.
    ko: 요청이 시간 초과로 끝나고 인그레스 컨트롤러의 로그에도 남지 않습니다. 컨트롤러의 클러스터 IP로 직접 요청해 보세요.
  - en: Only connections to the load balancer's address are dropped. Read the whole `spec` of its Service.
    ko: 로드 밸런서의 주소로 가는 연결만 버려집니다. 그 Service의 `spec`을 끝까지 읽어 보세요.
explanation:
  en: A colleague wanted to protect an internal tool, and set `loadBalancerSourceRanges` on the Service that all Ingresses share. Connections from outside the office network were dropped before they reached the controller. Remove the ranges.
  ko: 동료가 내부 도구를 보호하려고 모든 Ingress가 함께 쓰는 Service에 `loadBalancerSourceRanges`를 설정했습니다. 사무실 네트워크 밖에서 오는 연결은 컨트롤러에 닿기 전에 버려졌습니다. 이 범위를 지우면 됩니다.
find:
  - kubectl logs deployment/ingress-nginx-controller -n ingress-nginx --tail=3
  - kubectl get service ingress-nginx-controller -n ingress-nginx -o yaml
