# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: level-not-edge
# The old status still says Available.
steps:
  - stop: controllerManager
  - scale: {kind: Deployment, name: web, replicas: 7}
  - wait: 1s
  - scale: {kind: Deployment, name: web, replicas: 2}
  - scale: {kind: Deployment, name: web, replicas: 5}
  - delete: {kind: Pod, fieldSelector: "spec.nodeName!=worker3"}
answers: {created: 4, resized: 1}
expect: {fails: [catch-up/caught-up, your-turn/settled]}
