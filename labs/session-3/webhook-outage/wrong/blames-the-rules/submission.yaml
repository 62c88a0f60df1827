# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: webhook-outage
# Believes that the house rules reject the doorman, because they rejected a guest earlier.
steps:
  - task: entrance
    create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: ann}, spec: {containers: [{name: ann, image: nginx}]}}}
  - {task: outage, delete: {kind: Pod, namespace: club, labelSelector: app=doorman}}
  - task: recover
    patch:
      kind: ValidatingWebhookConfiguration
      name: house-rules
      patch:
        webhooks:
          - name: list.club.example
            namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [club]}]}
  - wait: 30s
answers: {configuration: house-rules}
expect: {fails: [outage/configuration, recover/tested, your-turn/guest]}
