apiVersion: v1
kind: Pod
metadata: {name: search}
spec: {containers: [{name: search, image: "nginx:1.27", resources: {requests: {cpu: "3"}}}]}
---
apiVersion: v1
kind: Pod
metadata: {name: backup}
spec:
  nodeSelector: {disk: hdd}
  containers: [{name: backup, image: "nginx:1.27"}]
---
apiVersion: v1
kind: Pod
metadata: {name: shop}
spec:
  nodeSelector: {disk: ssd}
  containers: [{name: shop, image: "nginx:1.27"}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: orders}
spec: {storageClassName: "", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: orders}
spec:
  containers: [{name: orders, image: "nginx:1.27", volumeMounts: [{name: data, mountPath: /data}]}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: orders}}]
---
apiVersion: v1
kind: Pod
metadata: {name: newsletter}
spec:
  schedulingGates: [{name: example.com/approval}]
  containers: [{name: newsletter, image: "nginx:1.27"}]
