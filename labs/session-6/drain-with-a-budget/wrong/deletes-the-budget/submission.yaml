# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: drain-with-a-budget
# Mistakes the budget for the problem. The drain finishes, but takes down half of the shop.
steps:
  - {task: drain, delete: {kind: PodDisruptionBudget, name: shop}}
  - patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: true}}}
  - delete: {kind: Pod, fieldSelector: spec.nodeName=worker1}
  - wait: 10s
  - {task: return, patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: false}}}}
  - scale: {kind: Deployment, name: shop, replicas: 3}
  - wait: 10s
  - scale: {kind: Deployment, name: shop, replicas: 2}
answers: {}
expect: {fails: [drain/untouched, drain/up, your-turn/empty]}
