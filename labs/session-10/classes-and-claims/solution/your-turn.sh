kubectl delete pvc books -n accounting
echo '
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: safe}
provisioner: rancher.io/local-path
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: Retain
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: books, namespace: accounting}
spec: {storageClassName: safe, accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
' | kubectl apply -f -
labkit clock +30s
