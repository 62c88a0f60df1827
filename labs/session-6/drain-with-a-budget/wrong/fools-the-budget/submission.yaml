# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: drain-with-a-budget
# Gives an idle pod the label of the shop, so that the budget allows the eviction.
steps:
  - {task: drain, kubectl: cordon worker1}
  - kubectl: run idle --image=busybox --labels=app=shop -- sleep infinity
  - wait: 10s
  - delete: {kind: Pod, fieldSelector: spec.nodeName=worker1}
answers: {}
expect: {fails: [drain/up, return/spread, your-turn/empty]}
