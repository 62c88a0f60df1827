apiVersion: v1
kind: Secret
metadata: {name: clients, namespace: warehouse}
stringData: {token: demo-41c9}
---
apiVersion: v1
kind: Service
metadata: {name: warehouse, namespace: warehouse}
spec: {selector: {app: warehouse}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: clients, namespace: warehouse}
spec:
  podSelector: {}
  ingress:
    - from:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: reports}}
          podSelector: {matchLabels: {warehouse-client: "true"}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: warehouse, namespace: warehouse, labels: {app: warehouse}}
spec:
  selector: {matchLabels: {app: warehouse}}
  template:
    metadata: {labels: {app: warehouse}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: warehouse
          image: warehouse/api:7.2
          env: [{name: TOKEN, valueFrom: {secretKeyRef: {name: clients, key: token}}}, {name: SALES, value: "orders: ${orders}"}]
---
apiVersion: v1
kind: Secret
metadata: {name: warehouse, namespace: reports}
stringData: {token: demo-41c9}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: budget, namespace: reports}
spec: {hard: {count/jobs.batch: "6"}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: archive, namespace: reports}
spec: {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: dashboard, namespace: reports}
spec: {selector: {app: dashboard}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: dashboard, namespace: reports, labels: {app: dashboard}}
spec:
  selector: {matchLabels: {app: dashboard}}
  template:
    metadata: {labels: {app: dashboard}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: dashboard, image: "reports/dashboard:1.6", volumeMounts: [{name: archive, mountPath: /archive, readOnly: true}]}]
      volumes: [{name: archive, persistentVolumeClaim: {claimName: archive}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: analyst, labels: {app: analyst}}
spec:
  selector: {matchLabels: {app: analyst}}
  template:
    metadata: {labels: {app: analyst}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: analyst, image: curlimages/curl, command: [sleep, infinity]}]
