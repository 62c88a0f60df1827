# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The kubelet allows too few pods
  ko: Pod를 너무 적게 허용하는 kubelet
topic: nodes
level: 2
order: 9
break:
  - node: {name: worker2, command: ["echo 'maxPods: 1' >> /var/lib/kubelet/config.yaml && systemctl restart kubelet"]}
  - wait: 3s
  - delete: {kind: Pod, namespace: shop, labelSelector: app=backend}
repair:
  - node: {name: worker2, command: [sed -i /maxPods/d /var/lib/kubelet/config.yaml && systemctl restart kubelet]}
wrong:
  just-enough:
    - node: {name: worker2, command: ["sed -i 's/maxPods: 1/maxPods: 5/' /var/lib/kubelet/config.yaml && systemctl restart kubelet"]}
hints:
  - en: Why does the backend not fit on `worker2`? Compare the capacity of the two workers.
    ko: backend는 왜 `worker2`에 들어가지 못할까요? 두 워커의 `Capacity`를 비교하세요.
  - en: The kubelet reports this capacity. It reads `/var/lib/kubelet/config.yaml` when it starts.
    ko: 이 값은 kubelet이 보고합니다. kubelet은 시작할 때 `/var/lib/kubelet/config.yaml`을 읽습니다.
explanation:
  en: "The kubelet of `worker2` had `maxPods: 1`. System pods count toward this limit, so there was no room for the backend. Remove the line to return to the default of 110, and restart the kubelet."
  ko: "`worker2`의 kubelet에 `maxPods: 1`이 설정되어 있었습니다. 시스템 Pod도 이 수에 포함되므로 backend가 들어갈 자리가 없었습니다. 그 줄을 지워 기본값 110으로 되돌리고 kubelet을 재시작하면 됩니다."
find:
  - kubectl describe pods -n shop -l app=backend
  - labkit node worker2 -- cat /var/lib/kubelet/config.yaml
