# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: rollout-and-undo
steps:
  - patch: {kind: Deployment, name: web, patch: {spec: {template: {spec: {containers: [{name: web, image: "nginx:1.72"}]}}}}}
  - fastForward: 15m
  # Like kubectl rollout undo, this copies the template of the previous ReplicaSet.
  - {task: undo, patch: {kind: Deployment, name: web, patch: {spec: {template: {spec: {containers: [{name: web, image: "nginx:1.26"}]}}}}}}
answers: {serving: 3, kept: 3}
