# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: drain-with-a-budget
# The drain of worker2 evicts shop, but gives up on pay.
steps:
  - {task: drain, patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: true}}}}
  - scale: {kind: Deployment, name: shop, replicas: 3}
  - wait: 10s
  - delete: {kind: Pod, fieldSelector: spec.nodeName=worker1}
  - {task: return, patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: false}}}}
  - scale: {kind: Deployment, name: shop, replicas: 2}
  - wait: 10s
  - scale: {kind: Deployment, name: shop, replicas: 3}
  - wait: 10s
  - scale: {kind: Deployment, name: shop, replicas: 2}
  - {task: your-turn, kubectl: drain worker2 --timeout=30s}
answers: {}
expect: {fails: [your-turn/empty]}
