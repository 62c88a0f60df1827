# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-directory
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: on-node}
      provisioner: kubernetes.io/no-provisioner
      volumeBindingMode: WaitForFirstConsumer
      ---
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: ${name}, labels: {content: ${name}}}
      spec:
        capacity: {storage: ${size}Gi}
        volumeMode: Filesystem
        accessModes: [ReadWriteOnce]
        storageClassName: on-node
        local: {path: /srv/${name}/}
        nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node01]}]}]}}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: ${name}}
      spec:
        storageClassName: on-node
        selector: {matchLabels: {content: ${name}}}
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: viewer}
      spec:
        volumes: [{name: files, persistentVolumeClaim: {claimName: ${name}, readOnly: true}}]
        containers: [{name: nginx, image: "nginx:1.27", volumeMounts: [{name: files, mountPath: /data/}]}]
