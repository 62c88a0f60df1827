# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: classes-and-claims
# Copies the class local with its annotation.
steps:
  - task: class
    apply:
      manifest:
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
        provisioner: rancher.io/local-path
        volumeBindingMode: WaitForFirstConsumer
  - task: bind
    kubectl: scale deployment orders --replicas=1
  - kubectl: rollout status deployment orders --timeout=60s
  - kubectl: exec deployment/orders -- sh -c 'echo one latte > /data/today'
  - task: access
    apply:
      manifest:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: ledger}
        spec: {accessModes: [ReadWriteOncePod], resources: {requests: {storage: 1Gi}}}
  - kubectl: scale deployment ledger --replicas=2
  - task: reclaim
    node:
      name: controlplane
      command:
        - |
          kubectl get pvc orders -o jsonpath='{.spec.volumeName}' > volume
          kubectl patch pv "$(cat volume)" -p '{"spec": {"persistentVolumeReclaimPolicy": "Retain"}}'
  - kubectl: scale deployment orders --replicas=0
  - kubectl: delete pvc orders
  - wait: 2s
  - node:
      name: controlplane
      command:
        - |
          kubectl patch pv "$(cat volume)" -p '{"spec": {"claimRef": {"uid": null}}}'
  - apply:
      manifest:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: orders}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - kubectl: scale deployment orders --replicas=1
  - task: expand
    kubectl: >-
      patch storageclass disk -p '{"allowVolumeExpansion": true}'
  - kubectl: >-
      patch pvc photos -p '{"spec": {"resources": {"requests": {"storage": "5Gi"}}}}'
  - task: your-turn
    apply:
      manifest:
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: safe, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
        provisioner: rancher.io/local-path
        volumeBindingMode: WaitForFirstConsumer
        reclaimPolicy: Retain
  - kubectl: delete pvc books -n accounting
  - apply:
      manifest:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: books, namespace: accounting}
        spec: {storageClassName: safe, accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
expect: {fails: [your-turn/class]}
