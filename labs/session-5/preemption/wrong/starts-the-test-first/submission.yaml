# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: preemption
# Believes that a new default class affects existing pods.
steps:
  - {task: default, scale: {kind: Deployment, name: test, replicas: 1}}
  - wait: 5s
  - create:
      manifest: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: normal}, value: 1000, globalDefault: true}
  - wait: 30s
answers: {victims: 3, by: search}
expect: {fails: [default/stopped, patient/back, your-turn/serving]}
