# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: webhook-outage
# Lets cleo into a new namespace, and recreates the Service instead of patching it.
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
  - kubectl: create namespace party
  - wait: 2s
  - kubectl: run cleo -n party --image=nginx
  - {task: your-turn, kubectl: delete service doorman -n club}
  - kubectl: expose deployment doorman -n club --port=443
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
