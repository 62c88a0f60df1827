# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: least-privilege
# Mounts one file, sets the user for the whole pod, and writes the container of receipts again.
steps:
  - task: secret
    apply: {manifest: {apiVersion: v1, kind: Secret, metadata: {name: payment}, stringData: {key: mocha-4711}}}
  - patch:
      kind: Deployment
      name: till
      patch:
        spec:
          template:
            spec:
              volumes: [{name: keys, projected: {sources: [{secret: {name: payment}}]}}]
              containers: [{name: till, env: null, volumeMounts: [{name: keys, mountPath: /etc/payment/key, subPath: key}]}]
  - task: user
    patch:
      kind: Deployment
      name: till
      patch:
        spec:
          template:
            spec:
              securityContext: {runAsUser: 1000, runAsGroup: 1000, runAsNonRoot: true}
              volumes: [{name: scratch, emptyDir: {medium: Memory}}]
              containers:
                - name: till
                  securityContext: {capabilities: {drop: [ALL]}, allowPrivilegeEscalation: false, readOnlyRootFilesystem: true}
                  volumeMounts: [{name: scratch, mountPath: /var/cache}]
  - task: budget
    apply:
      manifest:
        - {apiVersion: v1, kind: LimitRange, metadata: {name: defaults}, spec: {limits: [{type: Container, defaultRequest: {memory: 64Mi}, default: {memory: 128Mi}}]}}
        - {apiVersion: v1, kind: ResourceQuota, metadata: {name: budget}, spec: {hard: {memory: 0.25Gi}}}
  - kubectl: run report --image=nginx:1.27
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
                  env: [{name: TOKEN, valueFrom: {secretKeyRef: {name: printer, key: token}}}]
                  securityContext: {runAsUser: 65534, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
answers: {password: "${password}"}
