# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: keep-the-data
# Runs the pods without the claims.
steps:
  - {task: mount, kubectl: run notes --image=nginx}
  - wait: 5s
  - kubectl: exec notes -- sh -c 'mkdir /data; touch /data/todo'
  - {task: replace, kubectl: delete pod notes}
  - kubectl: run notes --image=nginx
  - task: your-turn
    apply:
      manifest:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: orders}
        spec: {storageClassName: "${safe}", accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
  - kubectl: run orders --image=nginx
expect: {fails: [claim/bound, mount/written, replace/kept, your-turn/mounted]}
