# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The ingress controller's namespace has lost its label
  ko: 레이블이 사라진 인그레스 컨트롤러의 네임스페이스
topic: network
level: 2
break:
  - kubectl: label namespace ingress-nginx network-
repair:
  - kubectl: label namespace ingress-nginx network=edge
right:
  by-name:
    - patch:
        kind: NetworkPolicy
        namespace: portal
        name: grades
        patch: {spec: {ingress: [{from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ingress-nginx}}}]}]}}
wrong:
  no-policy:
    - kubectl: delete networkpolicy grades -n portal
hints:
  - en: The status 504 means that the ingress controller knows a pod, but gets no answer from it. What can drop a connection to a ready pod?
    ko: 상태 코드 504는 인그레스 컨트롤러가 Pod를 찾았지만 응답을 받지 못했다는 뜻입니다. 준비된 Pod로 가는 연결을 무엇이 버릴 수 있나요?
  - en: Which namespaces does the network policy of `grades` select? List them with the same selector.
    ko: "`grades`의 네트워크 정책은 어떤 네임스페이스를 선택하나요? 같은 셀렉터로 네임스페이스를 조회해 보세요."
explanation:
  en: The policy admits namespaces with the label `network=edge`, which `ingress-nginx` lost when the controller was reinstalled. Add the label again, or select the label `kubernetes.io/metadata.name`, which every namespace has and cannot lose.
  ko: 정책은 `network=edge` 레이블이 있는 네임스페이스를 허용하는데, 컨트롤러를 다시 설치하면서 `ingress-nginx`에서 이 레이블이 사라졌습니다. 레이블을 다시 붙이거나, 모든 네임스페이스에 항상 있는 `kubernetes.io/metadata.name` 레이블을 선택하면 됩니다.
find:
  - kubectl describe networkpolicies -n portal
  - kubectl get namespaces --show-labels
