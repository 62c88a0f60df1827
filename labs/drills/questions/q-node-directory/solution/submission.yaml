# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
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
      spec: {storageClassName: on-node, accessModes: [ReadWriteOnce], resources: {requests: {storage: ${size}Gi}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: viewer}
      spec:
        volumes: [{name: data, persistentVolumeClaim: {claimName: ${name}}}]
        containers: [{name: viewer, image: "nginx:1.27", volumeMounts: [{name: data, mountPath: /data}]}]
