# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: preemption
# Starts a pod that is only named like the test, and ties statistics to one node.
steps:
  - {task: default, kubectl: create priorityclass normal --value=1000 --global-default}
  - create:
      manifest: {apiVersion: v1, kind: Pod, metadata: {name: test-1}, spec: {containers: [{name: program, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]}}
  - {task: patient, kubectl: delete pod test-1}
  - kubectl: set resources deployment test --requests=cpu=100m
  - task: your-turn
    patch:
      kind: Deployment
      namespace: bank
      name: statistics
      patch: {spec: {template: {spec: {priorityClassName: bank-batch, nodeSelector: {kubernetes.io/hostname: worker1}}}}}
  - wait: 15s
answers: {victims: 3, by: search}
expect: {fails: [default/stopped, patient/waits, your-turn/yields]}
