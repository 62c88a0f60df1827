# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: three-interfaces
# Believes that the kubelet does everything on a node, and then starts all six programs blindly.
steps:
  - {task: calls, kubectl: scale deployment notes --replicas=1}
  - {task: no-network, stop: cni/worker1}
  - wait: 10s
  - kubectl: scale deployment web agent --replicas=1
  - wait: 10s
  - start: cni/worker1
  - {task: your-turn, node: {name: worker1, command: [systemctl, restart, kubelet]}}
  - node: {name: worker2, command: [systemctl, restart, kubelet]}
  - start: cri/worker1
  - start: cni/worker1
  - start: csi/worker1
  - start: cri/worker2
  - start: cni/worker2
  - start: csi/worker2
  - wait: 70s
answers:
  order: [NodePublishVolume, RunPodSandbox, ADD, StartContainer]
  caller: kubelet
  address: 10.0.0.11
  broken: [kubelet, kubelet]
expect: {fails: [calls/caller, your-turn/broken]}
