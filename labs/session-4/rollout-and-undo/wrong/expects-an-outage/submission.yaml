# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rollout-and-undo
# Believes that all old pods are stopped before the new ones run, so that the service is down, and that the undo starts four new
# pods.
steps:
  - patch: {kind: Deployment, name: web, patch: {spec: {template: {spec: {containers: [{name: web, image: "nginx:1.72"}]}}}}}
  - fastForward: 15m
  - {task: undo, patch: {kind: Deployment, name: web, patch: {spec: {template: {spec: {containers: [{name: web, image: "nginx:1.26"}]}}}}}}
answers: {serving: 0, kept: 0}
expect: {fails: [undo/serving, undo/kept, your-turn/updated]}
