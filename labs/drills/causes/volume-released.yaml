# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The volume is reserved for a deleted claim
  ko: 삭제된 클레임에 묶여 있는 볼륨
topic: storage
level: 3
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
        spec: {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - kubectl: scale deployment backend -n shop --replicas=1
repair:
  - patch: {kind: PersistentVolume, name: orders, patch: {spec: {claimRef: null}}}
wrong:
  empty-dir:
    - patch:
        kind: Deployment
        namespace: shop
        name: backend
        patch: {spec: {template: {spec: {volumes: [{name: orders, persistentVolumeClaim: null, emptyDir: {}}]}}}}
hints:
  - en: Follow the backend's storage from the pod to the claim to the volume. What is the status of each?
    ko: backend의 스토리지를 Pod, 클레임, 볼륨 순서로 따라가세요. 각각 어떤 상태인가요?
  - en: A `Released` volume binds to no new claim. Compare the UID in its `claimRef` with the UID of the claim.
    ko: "`Released` 상태의 볼륨은 새 클레임에 바인딩되지 않습니다. `claimRef`의 UID를 클레임의 UID와 비교하세요."
explanation:
  en: The claim was deleted and created again. The `Retain` policy kept the data, but the volume still referred to the UID of the old claim. Remove its `claimRef`, so that the new claim can bind.
  ko: 클레임이 삭제되었다가 다시 만들어졌습니다. `Retain` 정책 덕분에 데이터는 남았지만 볼륨은 여전히 옛 클레임의 UID를 가리켰습니다. `claimRef`를 지우면 새 클레임이 바인딩됩니다.
find:
  - kubectl describe pods -n shop -l app=backend
  - kubectl get pvc,pv -n shop
