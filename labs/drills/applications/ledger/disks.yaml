apiVersion: v1
kind: Namespace
metadata: {name: finance}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local}
provisioner: kubernetes.io/no-provisioner
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: disk-worker1}
spec:
  claimRef: {namespace: finance, name: data-ledger-0}
  storageClassName: local
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /mnt/ledger}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [worker1]}]}]}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: disk-worker2}
spec:
  claimRef: {namespace: finance, name: data-ledger-1}
  storageClassName: local
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /mnt/ledger}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [worker2]}]}]}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: disk-worker3}
spec:
  claimRef: {namespace: finance, name: data-ledger-2}
  storageClassName: local
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /mnt/ledger}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [worker3]}]}]}}
