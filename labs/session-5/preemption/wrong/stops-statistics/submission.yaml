# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: preemption
# Makes room by hand. statistics will not run when a node becomes free.
steps:
  - task: default
    create:
      manifest: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: normal}, value: 1000, globalDefault: true}
  - scale: {kind: Deployment, name: test, replicas: 1}
  - {task: patient, scale: {kind: Deployment, name: test, replicas: 0}}
  - wait: 10s
  - create:
      manifest: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: patient}, value: 2000, preemptionPolicy: Never}
  - patch: {kind: Deployment, name: test, patch: {spec: {template: {spec: {priorityClassName: patient}}}}}
  - scale: {kind: Deployment, name: test, replicas: 1}
  - task: your-turn
    kubectl: -n bank scale deployment statistics --replicas=0
answers: {victims: 3, by: search}
expect: {fails: [your-turn/same-size]}
