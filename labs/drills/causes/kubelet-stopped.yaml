# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A kubelet is stopped
  ko: 멈춰 있는 kubelet
topic: nodes
level: 1
order: 10
uses: [kubelet-process]
break:
  - node: {name: worker2, command: [systemctl stop kubelet]}
  - wait: 55s
repair:
  - node: {name: worker2, command: [systemctl start kubelet]}
hints:
  - en: Look at the nodes. Which program reports a node's status?
    ko: 노드를 보세요. 노드의 상태는 어느 프로그램이 보고하나요?
  - en: Run `systemctl status kubelet` on `worker2`.
    ko: "`worker2`에서 `systemctl status kubelet`을 실행하세요."
explanation:
  en: The kubelet of `worker2` was stopped. Its containers kept running, but without heartbeats, the node controller marked the pods as not ready, and the Service stopped using the backend. Start the kubelet.
  ko: "`worker2`의 kubelet이 멈춰 있었습니다. 컨테이너는 계속 실행되었지만 하트비트가 끊기자 노드 컨트롤러가 Pod를 준비되지 않은 상태로 표시했고, backend가 Service에서 빠졌습니다. kubelet을 시작하면 됩니다."
find:
  - kubectl get nodes
  - labkit node worker2 -- systemctl status kubelet
