apiVersion: v1
kind: ConfigMap
metadata: {name: goal}
data: {goal: "${replicas} replicas, ${created} pods, ${withNode} with a node, ${running} running"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: frozen}
spec:
  replicas: 0
  selector: {matchLabels: {app: frozen}}
  template:
    metadata: {labels: {app: frozen}}
    spec: {containers: [{name: nginx, image: nginx}]}
