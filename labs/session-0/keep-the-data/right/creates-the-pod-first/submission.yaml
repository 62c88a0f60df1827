# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: keep-the-data
# Creates the last pod before its claim, with other names inside, and gives the size in other units.
steps:
  - task: claim
    apply:
      manifest:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: notes}
        spec: {storageClassName: standard, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - task: mount
    apply: &notes
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: notes}
        spec:
          volumes: [{name: data, persistentVolumeClaim: {claimName: notes}}]
          containers: [{name: main, image: nginx, volumeMounts: [{name: data, mountPath: /data}]}]
  - wait: 5s
  - kubectl: exec notes -- touch /data/todo
  - {task: replace, kubectl: delete pod notes}
  - apply: *notes
  - task: your-turn
    apply:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: orders}
          spec:
            volumes: [{name: store, persistentVolumeClaim: {claimName: orders}}]
            containers: [{name: db, image: redis, volumeMounts: [{name: store, mountPath: /data/}]}]
        - apiVersion: v1
          kind: PersistentVolumeClaim
          metadata: {name: orders}
          spec: {storageClassName: "${safe}", accessModes: [ReadWriteOnce], resources: {requests: {storage: 2048Mi}}}
