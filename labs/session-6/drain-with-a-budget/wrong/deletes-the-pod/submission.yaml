# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: drain-with-a-budget
# Believes that the budget also protects against kubectl delete, and that pods return to worker1 on their own.
steps:
  - {task: drain, patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: true}}}}
  - delete: {kind: Pod, fieldSelector: spec.nodeName=worker1}
  - wait: 10s
  - {task: return, patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: false}}}}
  - wait: 10m
answers: {}
expect: {fails: [drain/up, return/spread, your-turn/empty]}
