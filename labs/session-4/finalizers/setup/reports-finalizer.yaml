apiVersion: apps/v1
kind: StatefulSet
metadata: {name: reports, namespace: billing}
spec:
  selector: {matchLabels: {app: reports}}
  template:
    metadata: {labels: {app: reports}}
    spec:
      containers: [{name: reports, image: "nginx:1.27"}]
