apiVersion: v1
kind: Namespace
metadata: {name: club}
---
apiVersion: v1
kind: Secret
metadata: {name: doorman, namespace: club}
type: kubernetes.io/tls
data:
  # A certificate for doorman.club.svc, valid until 2120. The key was generated for this lab and protects nothing.
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJVVENCK2FBREFnRUNBZ0VCTUFvR0NDcUdTTTQ5QkFNQ01CSXhFREFPQmdOVkJBTU1CMlJ2YjNKdFlXNHcKSUJjTk1qQXdNVEF4TURBd01EQXdXaGdQTWpFeU1EQXhNREV3TURBd01EQmFNQkl4RURBT0JnTlZCQU1NQjJSdgpiM0p0WVc0d1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFSUnpSdG1GbWR2bjNlMVNYVGlVQkhqCkRZamxPNVFqN0hTK0Izbko4TWhmUFJ6Y1ROeFdjSitHaVVncXhnV0ZIbjNQdTVyZEtRQTY1VzBnMFFtZ2g3UVQKb3o0d1BEQWJCZ05WSFJFRUZEQVNnaEJrYjI5eWJXRnVMbU5zZFdJdWMzWmpNQjBHQTFVZERnUVdCQlRtbncrMQpXZ0hJWlNnMGg1WXFObFJBMWxqejdqQUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQkdOc3RSU1BWbGZWQlNzdlZVCmhNSWRaU3hRUnFBU0JvVExRalNrQ3lNSnpBSWdGT1lYQ3hEZlhYR2hjOUN2SGZ3WVpyT2h0aDd2R1pPRWNxMHQKN29vZlU3MD0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBFQyBQUklWQVRFIEtFWS0tLS0tCk1IY0NBUUVFSUpOeGZQMEJwRUFGTXVkQXN0MmVLSlJ3OGVTRnhUcHNDYVF2Y2cyeTVkUGJvQW9HQ0NxR1NNNDkKQXdFSG9VUURRZ0FFVWMwYlpoWm5iNTkzdFVsMDRsQVI0dzJJNVR1VUkreDB2Z2Q1eWZESVh6MGMzRXpjVm5DZgpob2xJS3NZRmhSNTl6N3VhM1NrQU91VnRJTkVKb0llMEV3PT0KLS0tLS1FTkQgRUMgUFJJVkFURSBLRVktLS0tLQo=
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: doorman, namespace: club, labels: {app: doorman}}
spec:
  replicas: 1
  selector: {matchLabels: {app: doorman}}
  template:
    metadata: {labels: {app: doorman}}
    spec:
      containers:
        - name: doorman
          image: registry.k8s.io/e2e-test-images/agnhost:2.56
          args: [webhook, --tls-cert-file=/certificate/tls.crt, --tls-private-key-file=/certificate/tls.key]
          ports: [{containerPort: 443}]
          volumeMounts: [{name: certificate, mountPath: /certificate}]
      volumes: [{name: certificate, secret: {secretName: doorman}}]
---
apiVersion: v1
kind: Service
metadata: {name: doorman, namespace: club}
spec: {selector: {app: doorman}, ports: [{port: 443}]}
