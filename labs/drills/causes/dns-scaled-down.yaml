# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: CoreDNS has no pods
  ko: Pod가 없는 CoreDNS
topic: network
level: 1
break:
  - kubectl: scale deployment coredns -n kube-system --replicas=0
repair:
  - kubectl: scale deployment coredns -n kube-system --replicas=2
hints:
  - en: Can the customer resolve any name, such as `kubernetes.default`?
    ko: 고객 Pod에서 `kubernetes.default` 같은 다른 이름은 조회되나요?
  - en: CoreDNS resolves the names of Services. Look at its Deployment in `kube-system`.
    ko: Service의 이름은 CoreDNS가 알려 줍니다. `kube-system`에서 그 Deployment를 보세요.
explanation:
  en: CoreDNS was scaled to zero, so no pod could resolve the name of a Service. Connections by IP address still worked. Scale CoreDNS to two replicas.
  ko: CoreDNS가 0개로 줄어 어느 Pod도 Service의 이름을 조회하지 못했습니다. IP 주소로는 계속 접속할 수 있었습니다. CoreDNS를 2개로 늘리면 됩니다.
find:
  - kubectl exec deployment/customer -- curl -sS -m 5 http://frontend.shop
  - kubectl get deployments -n kube-system
