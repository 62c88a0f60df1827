# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: three-interfaces
# Scales notes down again after the calls, lets the events go, and answers with the full names of the programs.
steps:
  - {task: calls, kubectl: scale deployment notes --replicas=1}
  - wait: 10s
  - kubectl: scale deployment notes --replicas=0
  - wait: 5s
  - {task: no-network, stop: cni/worker1}
  - wait: 10s
  - kubectl: scale deployment web agent --replicas=1
  - wait: 5s
  - start: cni/worker1
  - {task: your-turn, start: "${first}/worker1"}
  - start: ${second}/worker2
  - wait: 70s
  - delete: {kind: Event, all: true}
answers:
  order: [NodePublishVolume, RunPodSandbox, ADD, StartContainer]
  caller: the container runtime
  address: 10.0.0.11
  broken: ["${first}/worker1", "${second}/worker2"]
