apiVersion: apps/v1
kind: DaemonSet
metadata: {name: cache, namespace: backend}
spec:
  selector: {matchLabels: {app: cache}}
  template:
    metadata: {labels: {app: cache}}
    spec:
      containers: [{name: cache, image: "redis:7.2"}]
