apiVersion: v1
kind: Namespace
metadata: {name: counter}
---
apiVersion: v1
kind: Service
metadata: {name: orders, namespace: counter}
spec:
  selector: {app: orders}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: orders-stable, namespace: counter}
spec:
  replicas: 5
  selector: {matchLabels: {track: stable}}
  template:
    metadata: {labels: {app: orders, track: stable}}
    spec:
      containers:
        - name: orders
          image: cafe/orders:1.0
          readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: orders-canary, namespace: counter}
spec:
  replicas: 0
  selector: {matchLabels: {track: canary}}
  template:
    metadata: {labels: {app: orders, track: canary}}
    spec:
      containers:
        - name: orders
          image: cafe/orders:2.0
          readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2}
