apiVersion: apps/v1
kind: Deployment
metadata: {name: api, namespace: store}
spec:
  replicas: 4
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec:
      containers:
        - name: api
          image: "api:v1"
          resources: {requests: {cpu: 1500m}}
          readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 5}
