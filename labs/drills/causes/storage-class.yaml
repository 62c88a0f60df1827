# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The claim asks for the wrong storage class
  ko: 엉뚱한 스토리지 클래스를 요청한 클레임
topic: storage
level: 2
order: -10
uses: [claim]
break:
  - kubectl: scale deployment backend -n shop --replicas=0
  - kubectl: delete pvc orders -n shop
  - create:
      manifest:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: orders, namespace: shop}
        spec: {storageClassName: standard, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - patch: {kind: PersistentVolume, name: orders, patch: {spec: {claimRef: null}}}
  - kubectl: scale deployment backend -n shop --replicas=1
repair:
  - kubectl: delete pvc orders -n shop
  - create:
      manifest:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: orders, namespace: shop}
        spec: {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
right:
  change-volume:
    - patch: {kind: PersistentVolume, name: orders, patch: {spec: {storageClassName: standard}}}
hints:
  - en: The volume is available, but the backend's claim does not bind to it. Compare the two.
    ko: 볼륨은 `Available`인데 backend의 클레임이 바인딩되지 않습니다. 둘을 비교하세요.
  - en: The storage classes must match. You cannot change the class of a claim, but you can delete the PersistentVolumeClaim and create it again.
    ko: 스토리지 클래스가 같아야 합니다. 클레임의 클래스는 바꿀 수 없지만 클레임을 다시 만들 수는 있습니다.
explanation:
  en: The claim was recreated from another cluster's manifest, with the class `standard`. No volume has that class, so the claim stayed `Pending`, and so did the pod. Create the claim again with the class `local`.
  ko: 다른 클러스터의 매니페스트로 클레임을 다시 만들면서 클래스가 `standard`가 되었습니다. 그 클래스의 볼륨이 없어 클레임과 Pod가 모두 `Pending`에 머물렀습니다. `local` 클래스로 다시 만들면 됩니다.
find:
  - kubectl describe pods -n shop -l app=backend
  - kubectl get pvc,pv -n shop
