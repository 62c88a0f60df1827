# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rollout-and-undo
# Deletes the Deployment and recreates the old version. The service is down in the meantime, and the history is lost.
steps:
  - patch: {kind: Deployment, name: web, patch: {spec: {template: {spec: {containers: [{name: web, image: "nginx:1.72"}]}}}}}
  - fastForward: 15m
  - {task: undo, delete: {kind: Deployment, name: web}}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec:
          replicas: 4
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              containers: [{name: web, image: "nginx:1.26"}]
answers: {serving: 3, kept: 0}
expect: {fails: [undo/available, your-turn/updated]}
