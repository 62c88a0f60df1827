apiVersion: apps/v1
kind: StatefulSet
metadata: {name: cache, namespace: backend}
spec:
  replicas: 3
  selector: {matchLabels: {app: cache}}
  template:
    metadata: {labels: {app: cache}}
    spec:
      containers: [{name: cache, image: "redis:7.2"}]
