# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: webhook-outage
# Ignores webhook failures until the doorman is back, and then restores the old policy. The same outage can happen again.
steps:
  - task: entrance
    create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: ann}, spec: {containers: [{name: ann, image: nginx}]}}}
  - {task: outage, delete: {kind: Pod, namespace: club, labelSelector: app=doorman}}
  - task: recover
    patch: {kind: MutatingWebhookConfiguration, name: stamps, patch: {webhooks: [{name: hand.club.example, failurePolicy: Ignore}]}}
  - wait: 30s
  - patch: {kind: MutatingWebhookConfiguration, name: stamps, patch: {webhooks: [{name: hand.club.example, failurePolicy: Fail}]}}
  - delete: {kind: Pod, namespace: club, labelSelector: app=doorman}
  - wait: 10s
answers: {configuration: stamps}
expect: {fails: [recover/guest, your-turn/guest]}
