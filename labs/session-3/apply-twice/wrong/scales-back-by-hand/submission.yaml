# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: apply-twice
# Scales back up afterwards. Five pods were missing in the meantime.
steps:
  - scale: {kind: Deployment, name: web, replicas: 6}
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec:
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: web, image: "nginx:1.27"}]}
  - task: hand-over
    scale: {kind: Deployment, name: web, replicas: 6}
answers: {left: 1}
expect: {fails: [hand-over/kept, your-turn/released]}
