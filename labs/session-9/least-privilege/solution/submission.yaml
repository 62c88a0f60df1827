# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: least-privilege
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
                  securityContext: {runAsUser: 1000, capabilities: {drop: [ALL]}, allowPrivilegeEscalation: false, readOnlyRootFilesystem: true}
                  volumeMounts: [{name: cache, mountPath: /var/cache/till}]
  - {task: budget, kubectl: create quota budget --hard=requests.memory=256Mi}
  - apply:
      manifest:
        apiVersion: v1
        kind: LimitRange
        metadata: {name: sizes}
        spec: {limits: [{type: Container, defaultRequest: {memory: 64Mi}, default: {memory: 128Mi}}]}
  - kubectl: run report --image=nginx
  - {task: your-turn, only: {admission: quota}, kubectl: set resources deployment receipts -n counter --requests=memory=64Mi}
  - {task: your-turn, only: {admission: maximum}, kubectl: set resources deployment receipts -n counter --limits=memory=128Mi}
  - task: your-turn
    only: {admission: capability}
    patch:
      kind: Deployment
      name: receipts
      namespace: counter
      patch: {spec: {template: {spec: {containers: [{name: receipts, securityContext: {capabilities: {add: null}}}]}}}}
  - task: your-turn
    only: {start: key}
    patch:
      kind: Deployment
      name: receipts
      namespace: counter
      patch: {spec: {template: {spec: {containers: [{name: receipts, env: [{name: TOKEN, valueFrom: {secretKeyRef: {key: token}}}]}]}}}}
  - task: your-turn
    only: {start: user}
    patch: {kind: Deployment, name: receipts, namespace: counter, patch: {spec: {template: {spec: {securityContext: {runAsUser: 1000}}}}}}
answers: {password: "${password}"}
