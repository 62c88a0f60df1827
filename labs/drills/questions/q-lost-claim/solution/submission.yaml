# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-lost-claim
steps:
  - kubectl: get pv
  - kubectl: >-
      patch pv ${volume} -p '{"spec": {"claimRef": null}}'
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: ${app}-data}
      spec: {storageClassName: manual, volumeName: ${volume}, accessModes: [ReadWriteOnce], resources: {requests: {storage: ${size}Gi}}}
