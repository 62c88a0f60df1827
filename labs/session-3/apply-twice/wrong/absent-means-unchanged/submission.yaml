# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: apply-twice
# Believes that kubectl apply ignores any field that is not in the manifest.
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
  # This is equivalent to kubectl apply set-last-applied.
  - patch:
      kind: Deployment
      name: web
      patch:
        metadata:
          annotations:
            kubectl.kubernetes.io/last-applied-configuration: |
              {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"labels":{"app":"web"},"name":"web","namespace":"default"},"spec":{"selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"labels":{"app":"web"}},"spec":{"containers":[{"image":"nginx:1.27","name":"web"}]}}}}
  - apply: {manifest: *shared}
answers: {left: 6}
expect: {fails: [remove/left, your-turn/released]}
