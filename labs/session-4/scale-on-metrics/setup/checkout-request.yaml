apiVersion: apps/v1
kind: Deployment
metadata: {name: checkout, namespace: store}
spec:
  selector: {matchLabels: {app: checkout}}
  template:
    metadata: {labels: {app: checkout}}
    spec:
      containers:
        - {name: checkout, image: "shop:sale", resources: {requests: {cpu: 250m}}}
        - {name: logs, image: "log-agent:1"}
