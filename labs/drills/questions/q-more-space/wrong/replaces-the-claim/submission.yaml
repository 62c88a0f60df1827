# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-more-space
steps:
  - kubectl: scale deployment ${app} -n ${ns} --replicas=0
  - kubectl: delete pvc ${claim} -n ${ns}
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: ${claim}}
      spec: {storageClassName: ${class}, accessModes: [ReadWriteOnce], resources: {requests: {storage: ${size}Gi}}}
  - kubectl: scale deployment ${app} -n ${ns} --replicas=1
expect: {fails: [question/same]}
