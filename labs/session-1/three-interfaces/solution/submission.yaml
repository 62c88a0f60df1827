# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: three-interfaces
steps:
  - {task: calls, kubectl: scale deployment notes --replicas=1}
  - {task: no-network, stop: cni/worker1}
  - wait: 10s
  - kubectl: scale deployment web agent --replicas=1
  - wait: 10s
  - start: cni/worker1
  - {task: your-turn, start: "${first}/worker1"}
  - start: ${second}/worker2
  - wait: 40s
answers:
  order: [NodePublishVolume, RunPodSandbox, ADD, StartContainer]
  caller: cri
  address: 10.0.0.11
  broken: ["${first}", "${second}"]
equivalent:
  - mutants: [without-step-9]
    because:
      en: Unless the student pauses, the kubelet's next attempt comes before the check gives up.
      ko: 중간에 쉬지 않았다면 검사 시간 안에 kubelet이 다시 시도합니다.
  - mutants: [bare-pod.calls]
    because:
      en: A pod that was started by hand causes the same calls.
      ko: 직접 띄운 Pod도 같은 호출을 일으킵니다.
