# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: webhook-outage
# Deletes both configurations. The doorman comes back, but is never called again.
steps:
  - task: entrance
    create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: ann}, spec: {containers: [{name: ann, image: nginx}]}}}
  - {task: outage, delete: {kind: Pod, namespace: club, labelSelector: app=doorman}}
  - {task: recover, delete: {kind: MutatingWebhookConfiguration, name: stamps}}
  - delete: {kind: ValidatingWebhookConfiguration, name: house-rules}
  - wait: 30s
  - delete: {kind: Pod, namespace: club, labelSelector: app=doorman}
  - wait: 10s
  - create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: cleo}, spec: {containers: [{name: cleo, image: nginx}]}}}
answers: {configuration: stamps}
expect: {fails: [recover/guest, your-turn/guest]}
