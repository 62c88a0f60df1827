# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: webhook-outage
# Applies the webhook to default only, so that guests get into every other namespace without a stamp.
steps:
  - kubectl: run ann --image=nginx
  - {task: outage, delete: {kind: Pod, namespace: club, labelSelector: app=doorman}}
  - task: recover
    patch:
      kind: MutatingWebhookConfiguration
      name: stamps
      patch: {webhooks: [{name: hand.club.example, namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: default}}}]}
  - kubectl: rollout restart deployment doorman -n club
  - wait: 5s
  - delete: {kind: Pod, namespace: club, labelSelector: app=doorman}
  - wait: 5s
  - kubectl: run cleo --image=nginx
answers: {configuration: stamps}
expect: {fails: [recover/back, your-turn/guest]}
