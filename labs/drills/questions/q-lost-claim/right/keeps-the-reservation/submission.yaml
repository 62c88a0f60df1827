# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-lost-claim
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: ${app}-data}
      spec: {storageClassName: manual, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - kubectl: >-
      patch pv ${volume} -p '{"spec": {"claimRef": {"uid": null}}}'
