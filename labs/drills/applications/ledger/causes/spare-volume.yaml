# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A new claim is bound to an empty spare volume
  ko: 빈 예비 볼륨에 바인딩된 새 클레임
topic: storage
level: 3
order: -10
uses: [ledger-1]
break:
  - node: {name: worker2, command: [mkdir -p /mnt/spare]}
  - create:
      manifest:
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: disk-worker2-b}
        spec:
          storageClassName: local
          capacity: {storage: 1Gi}
          accessModes: [ReadWriteOnce]
          local: {path: /mnt/spare}
          nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [worker2]}]}]}}
  - kubectl: delete pvc data-ledger-1 -n finance --wait=false
  - kubectl: delete pod ledger-1 -n finance --wait=false
  - wait: 20s
repair:
  - patch: {kind: PersistentVolume, name: disk-worker2, patch: {spec: {claimRef: {uid: null, resourceVersion: null}}}}
  - kubectl: delete pvc data-ledger-1 -n finance --wait=false
  - kubectl: delete pod ledger-1 -n finance --wait=false
  - wait: 5s
wrong:
  second-copy:
    - node: {name: worker2, command: [cp /mnt/ledger/journal /mnt/spare/]}
hints:
  - en: One member is healthy, but has no entries. Compare the claims and the volumes, with their ages, with the runbook.
    ko: 한 멤버가 정상인데도 거래 내역이 없습니다. 클레임과 볼륨을 생성 시간과 함께 런북과 비교하세요.
  - en: A bound claim cannot change its volume, but the StatefulSet creates a missing claim with the next pod. First make the old volume available to it.
    ko: 바인딩된 클레임의 볼륨은 바꿀 수 없지만, 클레임이 없으면 StatefulSet이 다음 Pod를 만들 때 새로 만듭니다. 먼저 예전 볼륨을 바인딩할 수 있는 상태로 만드세요.
explanation:
  en: The claim `data-ledger-1` was deleted. The StatefulSet created a new one, which was bound to an empty spare volume, while the volume with the journal was `Released`. Remove the UID from that volume's `claimRef`, and then delete the new claim and the pod.
  ko: 클레임 `data-ledger-1`이 삭제되었습니다. StatefulSet이 새로 만든 클레임은 빈 예비 볼륨에 바인딩되었고, 저널이 있는 볼륨은 `Released` 상태로 남았습니다. 그 볼륨의 `claimRef`에서 UID를 지운 다음 새 클레임과 Pod를 삭제하면 됩니다.
find:
  - kubectl logs ledger-1 -n finance
  - kubectl get pvc,pv -n finance
