{apiVersion: v1, kind: Namespace, metadata: {name: billing}}
---
apiVersion: v1
kind: Service
metadata: {name: invoices, namespace: billing}
spec: {selector: {app: invoices}, ports: [{port: 80}]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: invoices, namespace: billing}
spec:
  podSelector: {}
  ingress: [{from: [{podSelector: {matchLabels: {run: checkout}}}]}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: invoices, namespace: billing}
spec:
  replicas: 0
  revisionHistoryLimit: 0
  selector: {matchLabels: {app: invoices}}
  template:
    metadata: {labels: {app: invoices}}
    spec:
      serviceAccountName: invoices
      containers: [{name: web, image: "nginx:1.27", ports: [{containerPort: 80}], readinessProbe: {httpGet: {port: 80}, periodSeconds: 5}}]
