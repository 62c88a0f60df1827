apiVersion: v1
kind: Namespace
metadata: {name: accounting}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: books, namespace: accounting}
spec:
  selector: {matchLabels: {app: books}}
  template:
    metadata: {labels: {app: books}}
    spec:
      containers: [{name: main, image: "nginx:1.27", volumeMounts: [{name: data, mountPath: /data}]}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: books}}]
