# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: level-not-edge
# Leaves the controller manager running, so it follows each change.
steps:
  - scale: {kind: Deployment, name: web, replicas: 7}
  - wait: 10s
  - scale: {kind: Deployment, name: web, replicas: 2}
  - wait: 10s
  - scale: {kind: Deployment, name: web, replicas: 5}
  - wait: 10s
  - delete: {kind: Pod, fieldSelector: "spec.nodeName!=worker3"}
  - wait: 30s
answers: {created: 4, resized: 1}
expect: {fails: [catch-up/three-changes, your-turn/settled]}
