apiVersion: apps/v1
kind: StatefulSet
metadata: {name: reports, namespace: billing}
spec:
  selector: {matchLabels: {app: reports}}
  template:
    metadata: {labels: {app: reports}}
    spec:
      terminationGracePeriodSeconds: 30000000
      containers: [{name: reports, image: "shop:1"}]
