# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: least-privilege
# Leaves out allowPrivilegeEscalation, and stops after that task.
steps:
  - {task: secret, kubectl: create secret generic payment --from-literal=key=mocha-4711}
  - patch:
      kind: Deployment
      name: till
      patch:
        spec:
          template:
            spec:
              volumes: [{name: payment, secret: {secretName: payment}}]
              containers: [{name: till, volumeMounts: [{name: payment, mountPath: /etc/payment}]}]
  - kubectl: set env deployment till PAYMENT_KEY-
  - task: user
    patch:
      kind: Deployment
      name: till
      patch:
        spec:
          template:
            spec:
              volumes: [{name: cache, emptyDir: {}}]
              containers:
                - name: till
                  securityContext: {runAsUser: 1000, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
                  volumeMounts: [{name: cache, mountPath: /var/cache/till}]
answers: {password: "${password}"}
expect: {fails: [user/confined, budget/quota, budget/defaults, your-turn/admitted]}
