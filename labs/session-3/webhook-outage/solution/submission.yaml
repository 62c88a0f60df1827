# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: webhook-outage
steps:
  - task: entrance
    create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: ann}, spec: {containers: [{name: ann, image: nginx}]}}}
  - {task: outage, delete: {kind: Pod, namespace: club, labelSelector: app=doorman}}
  - task: recover
    patch:
      kind: MutatingWebhookConfiguration
      name: stamps
      patch:
        webhooks:
          - name: hand.club.example
            namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [club]}]}
  # The longer the outage has lasted, the longer the ReplicaSet controller waits before it tries again.
  - wait: {until: {cel: doormen.size() > 0, objects: {doormen: {kind: Pod, namespace: club}}}, atMost: 20m}
  - delete: {kind: Pod, namespace: club, labelSelector: app=doorman}
  - wait: 10s
  - create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: cleo}, spec: {containers: [{name: cleo, image: nginx}]}}}
answers: {configuration: stamps}
equivalent:
  - mutants: [step-1.create.manifest.spec.containers.0.image]
    because:
      en: A guest gets a stamp regardless of the image.
      ko: 이미지가 무엇이든 손님은 도장을 받습니다.
  - mutants: [decoy.entrance]
    because:
      en: Every pod is a guest and gets a stamp.
      ko: 어떤 Pod든 손님이고 도장을 받습니다.
