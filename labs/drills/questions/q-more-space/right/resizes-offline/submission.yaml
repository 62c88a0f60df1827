# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-more-space
steps:
  - kubectl: scale deployment ${app} -n ${ns} --replicas=0
  - kubectl: wait --for=delete pods -l app=${app} -n ${ns}
  - kubectl: delete storageclass ${class}
  - kubectl: |
      create -f -
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: ${class}}
      provisioner: kubernetes.io/host-path
      allowVolumeExpansion: true
  - node:
      name: controlplane
      command:
        - |
          kubectl get pvc ${claim} -n ${ns} -o yaml | sed "s/storage: 1Gi/storage: $((${size} * 1024))Mi/" | kubectl replace -f -
  - kubectl: scale deployment ${app} -n ${ns} --replicas=1
