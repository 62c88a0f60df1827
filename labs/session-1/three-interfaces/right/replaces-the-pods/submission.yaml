# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: three-interfaces
# Does not wait for the kubelet's next attempt.
steps:
  - {task: calls, kubectl: scale deployment notes --replicas=1}
  - {task: no-network, stop: cni/worker1}
  - wait: 10s
  - kubectl: scale deployment web agent --replicas=1
  - wait: 10s
  - start: cni/worker1
  - {task: your-turn, start: "${first}/worker1"}
  - start: ${second}/worker2
  - delete: {kind: Pod, labelSelector: app=recorder}
answers:
  order: [NodePublishVolume, RunPodSandbox, ADD, StartContainer]
  caller: cri
  address: 10.0.0.11
  broken: ["${first}", "${second}"]
