{apiVersion: v1, kind: Namespace, metadata: {name: finance}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ledger, namespace: finance}
spec:
  replicas: 0
  revisionHistoryLimit: 0
  strategy: {type: Recreate}
  selector: {matchLabels: {app: ledger}}
  template:
    metadata: {labels: {app: ledger}}
    spec:
      nodeSelector: {team: finance}
      containers: [{name: ledger, image: "nginx:1.27", resources: {requests: {cpu: 250m}}}]
