# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: kube-proxy runs on no node
  ko: 어느 노드에서도 실행되지 않는 kube-proxy
topic: network
level: 3
order: -5
break:
  - patch:
      kind: DaemonSet
      namespace: kube-system
      name: kube-proxy
      patch: {spec: {template: {spec: {nodeSelector: {kubernetes.io/os: Linux}}}}}
  - wait: 3s
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
repair:
  - patch:
      kind: DaemonSet
      namespace: kube-system
      name: kube-proxy
      patch: {spec: {template: {spec: {nodeSelector: {kubernetes.io/os: linux}}}}}
right:
  no-selector:
    - patch: {kind: DaemonSet, namespace: kube-system, name: kube-proxy, patch: {spec: {template: {spec: {nodeSelector: null}}}}}
hints:
  - en: Compare the frontend's endpoints with the rules in `labkit node worker1 -- iptables-save`.
    ko: frontend의 엔드포인트를 `labkit node worker1 -- iptables-save`의 규칙과 비교하세요.
  - en: kube-proxy keeps these rules up to date. Compare its DaemonSet with the labels of the nodes.
    ko: 이 규칙은 kube-proxy가 갱신합니다. 그 DaemonSet을 노드의 레이블과 비교하세요.
explanation:
  en: The DaemonSet selected nodes with the label value `Linux` instead of `linux`, so all kube-proxy pods were removed. Their rules stayed in the kernel, and kept pointing to pods that were later replaced. Correct the node selector.
  ko: DaemonSet의 노드 셀렉터 값이 `linux`가 아닌 `Linux`여서 kube-proxy Pod가 모두 삭제되었습니다. 커널에 남은 규칙은 교체되기 전의 Pod를 계속 가리켰습니다. 노드 셀렉터를 고치면 됩니다.
find:
  - kubectl describe service frontend -n shop
  - kubectl get daemonsets -n kube-system
