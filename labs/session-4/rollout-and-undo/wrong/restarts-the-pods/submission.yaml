# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rollout-and-undo
# Believes that an undo takes effect only when the pods are restarted.
steps:
  - patch: {kind: Deployment, name: web, patch: {spec: {template: {spec: {containers: [{name: web, image: "nginx:1.72"}]}}}}}
  - fastForward: 15m
  # Like kubectl rollout undo, this copies the template of the previous ReplicaSet.
  - {task: undo, patch: {kind: Deployment, name: web, patch: {spec: {template: {spec: {containers: [{name: web, image: "nginx:1.26"}]}}}}}}
  - delete: {kind: Pod, labelSelector: app=web}
answers: {serving: 3, kept: 0}
expect: {fails: [undo/available, your-turn/updated]}
