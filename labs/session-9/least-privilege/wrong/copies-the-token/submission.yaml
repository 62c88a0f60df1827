# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: least-privilege
# Writes the token into the Deployment.
steps:
  - task: your-turn
    patch:
      kind: Deployment
      name: receipts
      namespace: counter
      type: merge
      patch:
        spec:
          template:
            spec:
              containers:
                - name: receipts
                  image: cafe/receipts:1.0
                  env: [{name: TOKEN, value: paper-0815}]
                  securityContext: {runAsUser: 1000, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
answers: {password: "${password}"}
expect: {fails: [secret/stored, user/user, budget/quota, budget/defaults, your-turn/runs]}
