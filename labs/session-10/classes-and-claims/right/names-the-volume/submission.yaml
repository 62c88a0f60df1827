# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: classes-and-claims
# Frees the volume entirely, and names it in the new claim. Gives books a claim for one pod.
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
          kubectl patch pv "$(cat volume)" --type=json -p '[{"op": "remove", "path": "/spec/claimRef"}]'
          kubectl apply -f - <<END
          apiVersion: v1
          kind: PersistentVolumeClaim
          metadata: {name: orders}
          spec: {volumeName: $(cat volume), accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
          END
  - kubectl: scale deployment orders --replicas=1
  - task: expand
    kubectl: >-
      patch storageclass disk -p '{"allowVolumeExpansion": true}'
  - kubectl: >-
      patch pvc photos -p '{"spec": {"resources": {"requests": {"storage": "5Gi"}}}}'
  - task: your-turn
    kubectl: scale deployment books -n accounting --replicas=0
  - kubectl: delete pvc books -n accounting
  - apply:
      manifest:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: books, namespace: accounting}
        spec: {storageClassName: safe, accessModes: [ReadWriteOncePod], resources: {requests: {storage: 2Gi}}}
  - apply:
      manifest:
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: safe}
        provisioner: rancher.io/local-path
        volumeBindingMode: WaitForFirstConsumer
        reclaimPolicy: Retain
  - kubectl: scale deployment books -n accounting --replicas=1
