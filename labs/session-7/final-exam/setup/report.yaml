{apiVersion: v1, kind: Namespace, metadata: {name: task5}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: report, namespace: task5}, data: {format: pdf}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: report, namespace: task5}
spec:
  replicas: 0
  revisionHistoryLimit: 0
  strategy: {type: Recreate}
  selector: {matchLabels: {app: report}}
  template:
    metadata: {labels: {app: report}}
    spec:
      nodeSelector: {pool: reports}
      tolerations: [{key: pool, value: reports, effect: NoSchedule}]
      containers:
        - name: report
          image: shop/report
          env: [{name: FORMAT, valueFrom: {configMapKeyRef: {name: report, key: format}}}]
          resources: {requests: {cpu: 100m}}
          readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 2}
