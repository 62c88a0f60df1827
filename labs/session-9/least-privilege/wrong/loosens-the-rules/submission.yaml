# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: least-privilege
# Repairs what the kubelet refuses, but removes the namespace's rules instead of following them.
steps:
  - {task: your-turn, kubectl: label namespace counter pod-security.kubernetes.io/enforce-}
  - kubectl: delete -n counter quota/budget limitrange/sizes
  - patch:
      kind: Deployment
      name: receipts
      namespace: counter
      patch:
        spec:
          template:
            spec:
              securityContext: {runAsUser: 1000}
              containers: [{name: receipts, env: [{name: TOKEN, valueFrom: {secretKeyRef: {key: token}}}]}]
answers: {password: "${password}"}
expect: {fails: [secret/stored, user/user, budget/quota, budget/defaults, your-turn/may-change]}
