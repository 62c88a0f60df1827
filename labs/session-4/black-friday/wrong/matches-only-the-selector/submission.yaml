# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-friday
# Believes that the selector is enough, as for a ReplicaSet. The controller replaces the pod as outdated.
steps:
  - {task: queue, start: controllerManager}
  - fastForward: 1m
  - task: jump
    create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: toys-by-hand, labels: {app: toys, pod-template-hash: 5557bf46bc}}
        spec: {containers: [{name: nginx, image: "nginx:1.27"}]}
  # The event about the pod reaches the controller manager two seconds later.
  - wait: 5s
  - {task: drain, heal: slow-connection}
  - task: your-turn
    only: {workload: statefulset}
    kubectl: run cache-${lost} -n backend --image=redis:7.2 --labels=app=cache
  - task: your-turn
    only: {workload: daemonset}
    kubectl: run cache-by-hand -n backend --image=redis:7.2 --labels=app=cache --overrides='{"spec":{"nodeName":"worker${lost}"}}'
  - task: your-turn
    start: controllerManager
answers: {seconds: 8, created: 0}
expect: {fails: [your-turn/no-surplus]}
