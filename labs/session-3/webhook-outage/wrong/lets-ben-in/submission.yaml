# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: webhook-outage
# Keeps house-rules, but limits it to the namespaces that have guests today.
steps:
  - kubectl: run ann --image=nginx
  - {task: outage, delete: {kind: Pod, namespace: club, labelSelector: app=doorman}}
  - task: recover
    patch:
      kind: MutatingWebhookConfiguration
      name: stamps
      patch: {webhooks: [{name: hand.club.example, namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [club, kube-system]}]}}]}
  - patch: {kind: ValidatingWebhookConfiguration, name: house-rules, patch: {webhooks: [{name: list.club.example, namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: default}}}]}}
  - kubectl: rollout restart deployment doorman -n club
  - wait: 5s
  - delete: {kind: Pod, namespace: club, labelSelector: app=doorman}
  - wait: 5s
  - kubectl: run cleo --image=nginx
  - task: your-turn
    only: {cause: [selector, port]}
    patch: {kind: Service, name: doorman, namespace: club, patch: {spec: {selector: {app: doorman}, ports: [{port: 443, targetPort: 443}]}}}
  - only: {cause: authority}
    patch:
      kind: MutatingWebhookConfiguration
      name: stamps
      patch:
        webhooks:
          - name: hand.club.example
            # The tls.crt of the Secret doorman.
            clientConfig: {caBundle: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJVVENCK2FBREFnRUNBZ0VCTUFvR0NDcUdTTTQ5QkFNQ01CSXhFREFPQmdOVkJBTU1CMlJ2YjNKdFlXNHcKSUJjTk1qQXdNVEF4TURBd01EQXdXaGdQTWpFeU1EQXhNREV3TURBd01EQmFNQkl4RURBT0JnTlZCQU1NQjJSdgpiM0p0WVc0d1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFSUnpSdG1GbWR2bjNlMVNYVGlVQkhqCkRZamxPNVFqN0hTK0Izbko4TWhmUFJ6Y1ROeFdjSitHaVVncXhnV0ZIbjNQdTVyZEtRQTY1VzBnMFFtZ2g3UVQKb3o0d1BEQWJCZ05WSFJFRUZEQVNnaEJrYjI5eWJXRnVMbU5zZFdJdWMzWmpNQjBHQTFVZERnUVdCQlRtbncrMQpXZ0hJWlNnMGg1WXFObFJBMWxqejdqQUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQkdOc3RSU1BWbGZWQlNzdlZVCmhNSWRaU3hRUnFBU0JvVExRalNrQ3lNSnpBSWdGT1lYQ3hEZlhYR2hjOUN2SGZ3WVpyT2h0aDd2R1pPRWNxMHQKN29vZlU3MD0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=}
  - only: {cause: resource}
    patch:
      kind: MutatingWebhookConfiguration
      name: stamps
      patch:
        webhooks:
          - name: hand.club.example
            rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  - patch:
      kind: ValidatingWebhookConfiguration
      name: house-rules
      patch: {webhooks: [{name: list.club.example, namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [default, lounge]}]}}]}
  - {at: 3s, kubectl: run guest -n lounge --image=nginx}
answers: {configuration: stamps}
expect: {fails: [recover/rules, your-turn/strict]}
