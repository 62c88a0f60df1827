{apiVersion: v1, kind: Namespace, metadata: {name: parcels}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: tracker, namespace: parcels}
spec:
  replicas: 0
  revisionHistoryLimit: 0
  strategy: {type: Recreate}
  selector: {matchLabels: {app: tracker}}
  template:
    metadata: {labels: {app: tracker}}
    spec:
      containers:
        - name: tracker
          image: parcels/tracker
          resources: {limits: {memory: 256Mi}}
          livenessProbe: {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 30, periodSeconds: 5}
