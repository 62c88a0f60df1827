# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-default-class
steps:
  - apply:
      manifest:
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: "${class}", annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
        provisioner: kubernetes.io/host-path
        reclaimPolicy: Retain
        volumeBindingMode: WaitForFirstConsumer
expect: {fails: [question/default, question/claim]}
