apiVersion: apps/v1
kind: Deployment
metadata: {name: invoices, namespace: billing}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: invoices}}
  template:
    metadata: {labels: {app: invoices}}
    spec:
      hostNetwork: true
      containers: [{name: invoices, image: nginx, resources: {requests: {memory: 256Mi}}}]
