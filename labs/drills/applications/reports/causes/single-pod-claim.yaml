# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The shared claim admits only one pod
  ko: Pod 하나만 허용하는 공유 클레임
topic: storage
level: 3
order: -10
uses: [jobs]
break:
  - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {suspend: true}}}
  - kubectl: delete jobs --all -n reports
  - kubectl: scale deployment dashboard -n reports --replicas=0
  - kubectl: delete pvc archive -n reports
  - patch: {kind: PersistentVolume, name: archive, patch: {spec: {claimRef: null, accessModes: [ReadWriteOncePod]}}}
  - wait: 1s
  - create:
      manifest:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: archive, namespace: reports}
        spec: {storageClassName: local, accessModes: [ReadWriteOncePod], resources: {requests: {storage: 1Gi}}}
  - kubectl: scale deployment dashboard -n reports --replicas=1
  - wait: 5s
  - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {suspend: false}}}
repair:
  - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {suspend: true}}}
  - kubectl: delete jobs --all -n reports
  - kubectl: scale deployment dashboard -n reports --replicas=0
  - kubectl: delete pvc archive -n reports
  - patch: {kind: PersistentVolume, name: archive, patch: {spec: {claimRef: null, accessModes: [ReadWriteOnce]}}}
  - wait: 1s
  - create:
      manifest:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: archive, namespace: reports}
        spec: {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - kubectl: scale deployment dashboard -n reports --replicas=1
  - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {suspend: false}}}
wrong:
  take-turns:
    - kubectl: scale deployment dashboard -n reports --replicas=0
    - wait: 90s
    - kubectl: scale deployment dashboard -n reports --replicas=1
hints:
  - en: The pod of the active Job stays pending. Read its event, and find out who else uses its claim.
    ko: 실행 중인 Job의 Pod가 Pending에 머뭅니다. 이벤트를 읽고, 같은 클레임을 누가 또 쓰고 있는지 찾으세요.
  - en: A claim's access modes cannot be changed, so recreate the PersistentVolumeClaim. It is not deleted while a pod uses it. The volume keeps its data, but needs the new mode and an empty `claimRef`.
    ko: 클레임의 접근 모드는 바꿀 수 없으므로 클레임을 다시 만들어야 합니다. Pod가 쓰고 있는 클레임은 삭제되지 않습니다. 볼륨의 데이터는 남지만, 볼륨에도 새 모드를 지정하고 `claimRef`를 비워야 합니다.
explanation:
  en: The archive was migrated to `ReadWriteOncePod`, which admits one pod in the whole cluster, and the dashboard was that pod. `ReadWriteOnce` admits all pods on one node. Stop the pods that use the claim, delete it, change the volume's mode, remove its `claimRef`, and create the claim again.
  ko: 아카이브를 클러스터 전체에서 Pod 하나만 허용하는 `ReadWriteOncePod`로 옮겼고, 그 자리를 대시보드가 차지했습니다. `ReadWriteOnce`는 한 노드의 모든 Pod를 허용합니다. 클레임을 쓰는 Pod를 멈추고 클레임을 삭제한 뒤, 볼륨의 모드를 바꾸고 `claimRef`를 지우고 클레임을 다시 만들면 됩니다.
find:
  - kubectl get events -n reports --field-selector reason=FailedScheduling
  - kubectl describe pvc archive -n reports
