# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-default-class
steps:
  - apply:
      manifest:
        - apiVersion: storage.k8s.io/v1
          kind: StorageClass
          metadata: {name: "${class}"}
          provisioner: kubernetes.io/host-path
          reclaimPolicy: Retain
          volumeBindingMode: WaitForFirstConsumer
        - apiVersion: v1
          kind: PersistentVolumeClaim
          metadata: {name: documents, namespace: "${ns}"}
          spec: {storageClassName: "${class}", accessModes: [ReadWriteOnce], resources: {requests: {storage: "${size}Gi"}}}
  - kubectl: annotate storageclass ${class} storageclass.kubernetes.io/is-default-class=true
  - kubectl: annotate storageclass ${old} storageclass.kubernetes.io/is-default-class=false --overwrite
