# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: webhook-outage
# Excludes kube-system too, lets cleo in before the second outage, and removes the doorman with a single request for all pods.
steps:
  - kubectl: run ann --image=nginx
  - {task: outage, delete: {kind: Pod, namespace: club, labelSelector: app=doorman}}
  - task: recover
    patch:
      kind: MutatingWebhookConfiguration
      name: stamps
      patch: {webhooks: [{name: hand.club.example, namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [club, kube-system]}]}}]}
  - kubectl: rollout restart deployment doorman -n club
  - wait: 5s
  - kubectl: run cleo --image=nginx
  - request: {method: DELETE, path: /api/v1/namespaces/club/pods}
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
  - {at: 3s, kubectl: run guest -n lounge --image=nginx}
answers: {configuration: stamps}
