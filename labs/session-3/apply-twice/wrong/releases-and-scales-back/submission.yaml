# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: apply-twice
# Loses replicas, and scales up again afterwards.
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
  - task: your-turn
    kubectl: |
      apply -f -
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: cart}
      spec:
        replicas: 2
        selector: {matchLabels: {app: cart}}
        template:
          metadata: {labels: {app: cart}}
          spec:
            containers:
              - name: cart
                image: nginx:1.28
                env:
                  - {name: CURRENCY, value: KRW}
  - wait: 2s
  - kubectl: scale deployment cart --replicas=${replicas}
  - kubectl: set env deployment/cart ${leftover}-
answers: {left: 1}
expect: {fails: [your-turn/steady, your-turn/handed-over]}
