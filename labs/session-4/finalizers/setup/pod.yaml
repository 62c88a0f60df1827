apiVersion: v1
kind: PersistentVolume
metadata: {name: archive}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /srv/archive}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: archive, namespace: billing}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: "${user}", namespace: billing, labels: {team: billing}}
spec:
  containers: [{name: "${user}", image: "nginx:1.27", volumeMounts: [{name: data, mountPath: /data}]}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: archive}}]
