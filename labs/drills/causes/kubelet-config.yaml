# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The kubelet's configuration file is invalid
  ko: 잘못된 kubelet 설정 파일
topic: nodes
level: 2
order: 10
uses: [kubelet-process]
break:
  - node: {name: worker2, command: [sed -i s/v1beta1/v1beta2/ /var/lib/kubelet/config.yaml && systemctl restart kubelet]}
  - wait: 55s
repair:
  - node: {name: worker2, command: [sed -i s/v1beta2/v1beta1/ /var/lib/kubelet/config.yaml && systemctl restart kubelet]}
hints:
  - en: One node is not ready. Read its kubelet's log with `journalctl -u kubelet`.
    ko: 노드 하나가 `NotReady`입니다. `journalctl -u kubelet`으로 kubelet의 로그를 읽어 보세요.
  - en: Compare `/var/lib/kubelet/config.yaml` on the two workers.
    ko: 두 워커의 `/var/lib/kubelet/config.yaml`을 비교하세요.
explanation:
  en: The configuration file on `worker2` had an `apiVersion` that the kubelet does not know, so it exited at each start. The node became `NotReady`, and the Service stopped using the backend. Change the version back to `v1beta1`.
  ko: "`worker2`의 설정 파일에 kubelet이 모르는 `apiVersion`이 적혀 있어 kubelet이 시작할 때마다 종료되었습니다. 노드가 `NotReady`가 되면서 backend가 Service에서 빠졌습니다. 버전을 `v1beta1`로 되돌리면 됩니다."
find:
  - kubectl get nodes
  - labkit node worker2 -- journalctl -u kubelet -n 10
