# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: keep-the-data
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
          containers: &main [{name: main, image: nginx, volumeMounts: [{name: data, mountPath: /data}]}]
  - wait: 5s
  - kubectl: exec notes -- touch /data/todo
  - {task: replace, kubectl: delete pod notes}
  - apply: *notes
  - task: your-turn
    apply:
      manifest:
        - apiVersion: v1
          kind: PersistentVolumeClaim
          metadata: {name: orders}
          spec: {storageClassName: "${safe}", accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
        - apiVersion: v1
          kind: Pod
          metadata: {name: orders}
          spec: {volumes: [{name: data, persistentVolumeClaim: {claimName: orders}}], containers: *main}
equivalent:
  - mutants: [persistentvolumeclaim/notes.accessModes]
    because:
      en: The lab is about data that outlives a pod, in any access mode.
      ko: 이 실습의 주제는 Pod보다 오래 남는 데이터이며, 접근 모드와는 상관없습니다.
  - mutants: [step-2.apply.manifest.spec.containers.0.image, pod/notes.image]
    because: {en: Any image that keeps running can use the volume., ko: 계속 실행되는 이미지라면 무엇이든 볼륨을 쓸 수 있습니다.}
