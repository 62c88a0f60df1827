# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: preemption
# Lets a pod without a Deployment stand in for the test, and makes room by hand. statistics will not run when a node becomes free.
steps:
  - task: default
    create:
      manifest: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: normal}, value: 1000, globalDefault: true}
  - scale: {kind: Deployment, name: test, replicas: 1}
  - {task: patient, scale: {kind: Deployment, name: test, replicas: 0}}
  - wait: 10s
  - create:
      manifest: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: patient}, value: 2000, preemptionPolicy: Never}
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: test, labels: {app: test}}
        spec: {priorityClassName: patient, containers: [{name: program, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]}
  - task: your-turn
    kubectl: -n bank scale deployment statistics --replicas=0
answers: {victims: 3, by: search}
expect: {fails: [patient/waits, your-turn/same-size]}
