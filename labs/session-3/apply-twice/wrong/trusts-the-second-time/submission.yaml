# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: apply-twice
# Repeats the same steps and hopes for a different result.
steps:
  - scale: {kind: Deployment, name: web, replicas: 6}
  - apply:
      manifest: &shared
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec:
          selector: {matchLabels: {app: web}}
          template: &pod
            metadata: {labels: {app: web}}
            spec: {containers: [{name: web, image: "nginx:1.27"}]}
  - task: hand-over
    apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: *pod}
  - scale: {kind: Deployment, name: web, replicas: 6}
  - apply: {manifest: *shared}
answers: {left: 1}
expect: {fails: [hand-over/copy, your-turn/released]}
