{apiVersion: v1, kind: Namespace, metadata: {name: payments}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: payments}, data: {currency: KRW}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: pay, namespace: payments}
spec:
  replicas: 3
  selector: {matchLabels: {app: pay}}
  template:
    metadata: {labels: {app: pay, tier: backend}}
    spec:
      containers:
        - name: pay
          image: nginx:1.27
          env: [{name: CURRENCY, valueFrom: {configMapKeyRef: {name: settings, key: currency}}}]
