# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pending-detective
# Believes that Pending means "the cluster is full", and waits for the new server to take all pods.
steps:
  - {task: server, patch: {kind: Node, name: worker4, patch: {spec: {unschedulable: false}}}}
  - fastForward: 30m
answers: {}
expect: {fails: [taint/backup, rest/shop, rest/orders, rest/newsletter, your-turn/runs]}
