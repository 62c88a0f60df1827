# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-directory
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: ${name}}
      spec:
        capacity: {storage: ${size}Gi}
        accessModes: [ReadWriteOnce]
        storageClassName: on-node
        local: {path: /srv/${name}}
        nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node01]}]}]}}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: ${name}}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: ${size}Gi}}}
expect: {fails: [question/bound, question/read]}
