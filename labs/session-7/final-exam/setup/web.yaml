{apiVersion: v1, kind: Namespace, metadata: {name: task4}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: task4}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: shop/report, env: [{name: FORMAT, value: v10}], readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2}}]}
