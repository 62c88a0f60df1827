# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The frontend uses the node's DNS server
  ko: 노드의 DNS 서버를 쓰는 frontend
topic: network
level: 2
break:
  - patch: {kind: Deployment, namespace: shop, name: frontend, patch: {spec: {template: {spec: {dnsPolicy: Default}}}}}
repair:
  - patch: {kind: Deployment, namespace: shop, name: frontend, patch: {spec: {template: {spec: {dnsPolicy: ClusterFirst}}}}}
wrong:
  fixed-server:
    - patch:
        kind: Deployment
        namespace: shop
        name: frontend
        patch: {spec: {template: {spec: {dnsPolicy: None, dnsConfig: {nameservers: [10.96.0.10], searches: [shop.svc.cluster.local]}}}}}
hints:
  - en: Compare `/etc/resolv.conf` in a frontend pod and in the customer's pod.
    ko: frontend Pod와 고객 Pod의 `/etc/resolv.conf`를 비교하세요.
  - en: "A field of the pod selects its DNS server: `kubectl explain pod.spec.dnsPolicy`."
    ko: "DNS 서버는 Pod의 필드로 정합니다: `kubectl explain pod.spec.dnsPolicy`."
explanation:
  en: "With `dnsPolicy: Default`, a pod uses its node's DNS settings, and cannot resolve Services. Despite its name, this is not the default. Set the policy to `ClusterFirst`."
  ko: "`dnsPolicy: Default`인 Pod는 노드의 DNS 설정을 쓰므로 Service의 이름을 조회하지 못합니다. 이름과 달리 이 값은 기본값이 아닙니다. `ClusterFirst`로 고치면 됩니다."
find:
  - kubectl exec deployment/frontend -n shop -- cat /etc/resolv.conf
  - kubectl get deployment frontend -n shop -o yaml
