# Each caBundle is the certificate in club.yaml.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: stamps}
webhooks:
  - name: hand.club.example
    clientConfig:
      service: {name: doorman, namespace: club, path: /add-label}
      caBundle: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJVVENCK2FBREFnRUNBZ0VCTUFvR0NDcUdTTTQ5QkFNQ01CSXhFREFPQmdOVkJBTU1CMlJ2YjNKdFlXNHcKSUJjTk1qQXdNVEF4TURBd01EQXdXaGdQTWpFeU1EQXhNREV3TURBd01EQmFNQkl4RURBT0JnTlZCQU1NQjJSdgpiM0p0WVc0d1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFSUnpSdG1GbWR2bjNlMVNYVGlVQkhqCkRZamxPNVFqN0hTK0Izbko4TWhmUFJ6Y1ROeFdjSitHaVVncXhnV0ZIbjNQdTVyZEtRQTY1VzBnMFFtZ2g3UVQKb3o0d1BEQWJCZ05WSFJFRUZEQVNnaEJrYjI5eWJXRnVMbU5zZFdJdWMzWmpNQjBHQTFVZERnUVdCQlRtbncrMQpXZ0hJWlNnMGg1WXFObFJBMWxqejdqQUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQkdOc3RSU1BWbGZWQlNzdlZVCmhNSWRaU3hRUnFBU0JvVExRalNrQ3lNSnpBSWdGT1lYQ3hEZlhYR2hjOUN2SGZ3WVpyT2h0aDd2R1pPRWNxMHQKN29vZlU3MD0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
    rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: house-rules}
webhooks:
  - name: list.club.example
    clientConfig:
      service: {name: doorman, namespace: club, path: /always-deny}
      caBundle: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJVVENCK2FBREFnRUNBZ0VCTUFvR0NDcUdTTTQ5QkFNQ01CSXhFREFPQmdOVkJBTU1CMlJ2YjNKdFlXNHcKSUJjTk1qQXdNVEF4TURBd01EQXdXaGdQTWpFeU1EQXhNREV3TURBd01EQmFNQkl4RURBT0JnTlZCQU1NQjJSdgpiM0p0WVc0d1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFSUnpSdG1GbWR2bjNlMVNYVGlVQkhqCkRZamxPNVFqN0hTK0Izbko4TWhmUFJ6Y1ROeFdjSitHaVVncXhnV0ZIbjNQdTVyZEtRQTY1VzBnMFFtZ2g3UVQKb3o0d1BEQWJCZ05WSFJFRUZEQVNnaEJrYjI5eWJXRnVMbU5zZFdJdWMzWmpNQjBHQTFVZERnUVdCQlRtbncrMQpXZ0hJWlNnMGg1WXFObFJBMWxqejdqQUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQkdOc3RSU1BWbGZWQlNzdlZVCmhNSWRaU3hRUnFBU0JvVExRalNrQ3lNSnpBSWdGT1lYQ3hEZlhYR2hjOUN2SGZ3WVpyT2h0aDd2R1pPRWNxMHQKN29vZlU3MD0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
    rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
    objectSelector: {matchLabels: {banned: "yes"}}
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
