# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rollout-and-undo
# Believes that Kubernetes rolls back to the last good version when the deadline is missed.
steps:
  - patch: {kind: Deployment, name: web, patch: {spec: {template: {spec: {containers: [{name: web, image: "nginx:1.72"}]}}}}}
  - fastForward: 15m
  - {task: undo, fastForward: 5m}
answers: {serving: 3, kept: 3}
expect: {fails: [undo/back, your-turn/updated]}
