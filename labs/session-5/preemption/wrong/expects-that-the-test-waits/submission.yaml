# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: preemption
# Believes that a new pod waits when the cluster is full, and removes the test.
steps:
  - task: default
    create:
      manifest: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: normal}, value: 1000, globalDefault: true}
  - scale: {kind: Deployment, name: test, replicas: 1}
  - wait: 10s
  - {task: patient, scale: {kind: Deployment, name: test, replicas: 0}}
answers: {victims: 0, by: test}
expect: {fails: [default/victims, default/by, patient/waits, your-turn/serving]}
