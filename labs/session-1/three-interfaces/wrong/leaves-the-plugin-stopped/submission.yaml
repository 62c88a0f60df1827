# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: three-interfaces
# Runs two agents in place of web, and guesses the failed programs.
steps:
  - {task: calls, kubectl: scale deployment notes --replicas=1}
  - {task: no-network, stop: cni/worker1}
  - wait: 10s
  - kubectl: scale deployment web agent --replicas=2
  - wait: 10s
  - {task: your-turn, answer: {id: broken, value: [kubelet, cri]}}
  - answer: {id: broken, value: [kubelet, cni]}
answers: {order: [NodePublishVolume, RunPodSandbox, ADD, StartContainer], caller: cri, address: 10.0.0.11}
expect: {fails: [no-network/recovered, your-turn/broken]}
