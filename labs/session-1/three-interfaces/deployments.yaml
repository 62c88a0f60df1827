apiVersion: apps/v1
kind: Deployment
metadata: {name: notes}
spec:
  replicas: 0
  selector: {matchLabels: {app: notes}}
  template:
    metadata: {labels: {app: notes}}
    spec:
      nodeName: worker1
      containers: [{name: main, image: nginx, volumeMounts: [{name: data, mountPath: /data}]}]
      volumes: [{name: data, csi: {driver: hostpath.csi.k8s.io}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 0
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      nodeName: worker1
      containers: [{name: main, image: nginx}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: agent}
spec:
  replicas: 0
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec:
      nodeName: worker1
      hostNetwork: true
      containers: [{name: main, image: nginx}]
