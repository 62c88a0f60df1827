# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: webhook-outage
# Ignores webhook failures. The doorman comes back, but while he is away, guests get in without a stamp.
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
            failurePolicy: Ignore
  - wait: 30s
  - delete: {kind: Pod, namespace: club, labelSelector: app=doorman}
  - wait: 10s
  - create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: cleo}, spec: {containers: [{name: cleo, image: nginx}]}}}
answers: {configuration: stamps}
expect: {fails: [recover/back, your-turn/guest]}
