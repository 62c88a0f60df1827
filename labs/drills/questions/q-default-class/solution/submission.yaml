# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-default-class
steps:
  - kubectl: annotate storageclass ${old} storageclass.kubernetes.io/is-default-class-
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: ${class}, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
      provisioner: kubernetes.io/host-path
      reclaimPolicy: Retain
      volumeBindingMode: WaitForFirstConsumer
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: documents}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: ${size}Gi}}}
