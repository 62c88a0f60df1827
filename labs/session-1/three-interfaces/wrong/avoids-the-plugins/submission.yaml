# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: three-interfaces
# Changes the pods so that they need neither the network plugin nor the volume driver.
steps:
  - {task: calls, kubectl: scale deployment notes --replicas=1}
  - {task: no-network, stop: cni/worker1}
  - wait: 10s
  - kubectl: scale deployment web agent --replicas=1
  - wait: 10s
  - start: cni/worker1
  - task: your-turn
    patch:
      kind: DaemonSet
      name: recorder
      type: merge
      patch: {spec: {template: {spec: {hostNetwork: true, volumes: [{name: data, emptyDir: {}}]}}}}
answers:
  order: [NodePublishVolume, RunPodSandbox, ADD, StartContainer]
  caller: cri
  address: 10.0.0.11
  broken: ["${first}", "${second}"]
expect: {fails: [your-turn/recording]}
