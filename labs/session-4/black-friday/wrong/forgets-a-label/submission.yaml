# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-friday
# Believes that the shop's label is enough to make a pod belong to it. The ReplicaSet also selects its own label, so it creates
# another pod.
steps:
  - {task: queue, start: controllerManager}
  - fastForward: 1m
  - task: jump
    create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: toys-by-hand, labels: {app: toys}}
        spec: {containers: [{name: nginx, image: "nginx:1.27"}]}
  - {task: drain, heal: slow-connection}
answers: {seconds: 8, created: 0}
expect: {fails: [jump/served, drain/one-pod, your-turn/complete]}
