# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: three-interfaces
# Starts the agent before it stops the plugin, and so never sees it start without the plugin.
steps:
  - {task: calls, kubectl: scale deployment notes --replicas=1}
  - {task: no-network, kubectl: scale deployment agent --replicas=1}
  - wait: 5s
  - stop: cni/worker1
  - wait: 10s
  - kubectl: scale deployment web --replicas=1
  - wait: 5s
  - start: cni/worker1
answers: {order: [NodePublishVolume, RunPodSandbox, ADD, StartContainer], caller: cri, address: 10.0.0.11}
expect: {fails: [no-network/stopped, your-turn/broken]}
