# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: level-not-edge
# Believes that the controllers replay each change: 4 pods for scaling to 7, 3 for scaling to 5, and 2 for the deleted ones.
steps:
  - stop: controllerManager
  - scale: {kind: Deployment, name: web, replicas: 7}
  - wait: 1s
  - scale: {kind: Deployment, name: web, replicas: 2}
  - scale: {kind: Deployment, name: web, replicas: 5}
  - delete: {kind: Pod, fieldSelector: "spec.nodeName!=worker3"}
  - start: controllerManager
answers: {created: 9, resized: 3}
expect: {fails: [catch-up/created, catch-up/resized, your-turn/settled]}
