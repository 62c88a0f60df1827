# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: preemption
# Leaves out --preemption-policy=Never. The test pod preempts another pod again.
steps:
  - task: default
    create:
      manifest: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: normal}, value: 1000, globalDefault: true}
  - scale: {kind: Deployment, name: test, replicas: 1}
  - wait: 10s
  - {task: patient, scale: {kind: Deployment, name: test, replicas: 0}}
  - wait: 10s
  - create:
      manifest: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: patient}, value: 2000}
  - patch: {kind: Deployment, name: test, patch: {spec: {template: {spec: {priorityClassName: patient}}}}}
  - scale: {kind: Deployment, name: test, replicas: 1}
answers: {victims: 3, by: search}
expect: {fails: [patient/back, your-turn/serving]}
