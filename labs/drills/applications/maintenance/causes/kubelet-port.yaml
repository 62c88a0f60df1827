# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The kubelet's kubeconfig has the wrong port
  ko: kubeconfig의 포트가 잘못된 kubelet
topic: nodes
level: 1
order: 10
break:
  - node: {name: worker2, command: ["sed -i s/:6443/:8443/ /etc/kubernetes/kubelet.conf && systemctl restart kubelet"]}
  - wait: 55s
repair:
  - node: {name: worker2, command: ["sed -i s/:8443/:6443/ /etc/kubernetes/kubelet.conf && systemctl restart kubelet"]}
wrong:
  no-restart:
    - node: {name: worker2, command: ["sed -i s/:8443/:6443/ /etc/kubernetes/kubelet.conf"]}
hints:
  - en: One node is not ready, although its kubelet is active. Read the kubelet's log with `journalctl -u kubelet`.
    ko: 노드 하나가 `NotReady`인데 kubelet은 실행 중입니다. `journalctl -u kubelet`으로 kubelet의 로그를 읽어 보세요.
  - en: Compare `server` in `/etc/kubernetes/kubelet.conf` on the two workers. The kubelet reads this file only when it starts.
    ko: 두 워커에서 `/etc/kubernetes/kubelet.conf`의 `server`를 비교하세요. kubelet은 시작할 때만 이 파일을 읽습니다.
explanation:
  en: The kubeconfig on `worker2` named port 8443, but the API server listens on 6443. The kubelet kept running, but could not send heartbeats, so the node became `NotReady`. Correct the port, and restart the kubelet.
  ko: "`worker2`의 kubeconfig에는 8443 포트가 적혀 있었지만 API 서버의 포트는 6443입니다. kubelet은 계속 실행되었지만 하트비트를 보내지 못해 노드가 `NotReady`가 되었습니다. 포트를 고치고 kubelet을 재시작하면 됩니다."
find:
  - kubectl get nodes
  - labkit node worker2 -- journalctl -u kubelet -n 10
