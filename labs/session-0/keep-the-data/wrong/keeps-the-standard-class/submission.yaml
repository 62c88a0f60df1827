# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: keep-the-data
# Also mistypes the class of the first claim.
steps:
  - task: claim
    apply:
      manifest:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: notes}
        spec: {storageClassName: standart, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - task: your-turn
    apply:
      manifest:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: orders}
        spec: {storageClassName: standard, accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
expect: {fails: [claim/bound, mount/written, replace/new, your-turn/safe]}
