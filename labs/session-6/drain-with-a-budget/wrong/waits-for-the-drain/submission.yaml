# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: drain-with-a-budget
# Expects a replacement to start on worker2 as soon as worker1 is cordoned.
steps:
  - {task: drain, patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: true}}}}
  - wait: 10m
  - {task: return, patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: false}}}}
answers: {}
expect: {fails: [drain/empty, return/emptied, your-turn/empty]}
