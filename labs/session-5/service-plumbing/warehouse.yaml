{apiVersion: v1, kind: Namespace, metadata: {name: warehouse}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: stock, namespace: warehouse}
spec:
  selector: {matchLabels: {app: stock, role: server}}
  template:
    metadata: {labels: {app: stock, role: server}}
    spec:
      nodeSelector: {kubernetes.io/hostname: worker2}
      containers: [{name: stock, image: warehouse/stock}]
---
apiVersion: v1
kind: Service
metadata: {name: stock, namespace: warehouse}
spec: {selector: {app: stock}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: v1
kind: Pod
metadata: {name: scanner1, namespace: warehouse, labels: {app: scanner}}
spec: {nodeName: worker1, containers: [{name: scanner, image: busybox, command: [sleep, infinity]}]}
---
apiVersion: v1
kind: Pod
metadata: {name: scanner2, namespace: warehouse, labels: {app: scanner}}
spec: {nodeName: worker2, containers: [{name: scanner, image: busybox, command: [sleep, infinity]}]}
---
apiVersion: v1
kind: Pod
metadata: {name: import, namespace: warehouse}
spec: {containers: [{name: import, image: busybox, command: [sleep, infinity]}]}
