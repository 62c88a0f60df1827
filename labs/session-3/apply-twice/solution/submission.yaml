# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: apply-twice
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
    only: {replicasIn: [copy, both]}
    kubectl: |
      apply set-last-applied -f -
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: cart}
      spec:
        selector: {matchLabels: {app: cart}}
        template:
          metadata: {labels: {app: cart}}
          spec:
            containers:
              - name: cart
                image: nginx:1.28
                env:
                  - {name: CURRENCY, value: KRW}
  - kubectl: |
      apply -f -
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: cart}
      spec:
        selector: {matchLabels: {app: cart}}
        template:
          metadata: {labels: {app: cart}}
          spec:
            containers:
              - name: cart
                image: nginx:1.28
                env:
                  - {name: CURRENCY, value: KRW}
  - kubectl: set env deployment/cart ${leftover}-
answers: {left: 1}
equivalent:
  - mutants: [without-step-6]
    because:
      en: This apply finds nothing to change. It only confirms the result.
      ko: 이 apply는 바꿀 것이 없습니다. 문제가 없다는 것을 보여 줄 뿐입니다.
  - mutants: [step-2.apply.manifest.spec.template.spec.containers.0.image]
    because:
      en: This lab is about the number of replicas, not about what they run.
      ko: 이 실습은 레플리카의 수를 다루며, 무엇을 실행하는지는 상관없습니다.
  - mutants: [step-3.apply.manifest.spec.replicas]
    because:
      en: The next step sets the number again.
      ko: 다음 단계에서 수를 다시 정합니다.
