apiVersion: apps/v1
kind: Deployment
metadata: {name: archive}
spec:
  replicas: 0
  selector: {matchLabels: {app: archive}}
  template:
    metadata: {labels: {app: archive}}
    spec:
      containers:
        - name: archive
          image: cafe/archive
          livenessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 5}
