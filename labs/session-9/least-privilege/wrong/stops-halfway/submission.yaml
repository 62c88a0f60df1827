# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: least-privilege
# Keeps the key in a variable, changes only the user, and runs report before the LimitRange exists.
steps:
  - {task: secret, kubectl: create secret generic payment --from-literal=key=mocha-4711}
  - kubectl: set env deployment till --from=secret/payment --prefix=PAYMENT_
  - task: user
    patch:
      kind: Deployment
      name: till
      patch:
        spec:
          template:
            spec:
              securityContext: {runAsUser: 1000}
              volumes: [{name: cache, emptyDir: {}}]
              containers: [{name: till, volumeMounts: [{name: cache, mountPath: /var/cache/till}]}]
  - {task: budget, kubectl: run report --image=nginx}
  - kubectl: create quota budget --hard=requests.memory=256Mi
  - apply:
      manifest: {apiVersion: v1, kind: LimitRange, metadata: {name: sizes}, spec: {limits: [{type: Container, defaultRequest: {memory: 64Mi}, default: {memory: 128Mi}}]}}
  - task: your-turn
    patch:
      kind: Deployment
      name: receipts
      namespace: counter
      patch: {spec: {template: {spec: {containers: [{name: receipts, resources: null, securityContext: {capabilities: {add: null}}}]}}}}
answers: {password: "${base64(password)}"}
expect: {fails: [secret/mounted, secret/password, user/confined, budget/report, your-turn/runs]}
