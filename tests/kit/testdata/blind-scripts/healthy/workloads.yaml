# The Deployments and Services of a repaired drill.
apiVersion: v1
kind: Service
metadata: {name: frontend, namespace: shop}
spec: {selector: {app: frontend}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: v1
kind: Service
metadata: {name: backend, namespace: shop}
spec: {selector: {app: backend}, ports: [{port: 80, targetPort: 9090}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: frontend, namespace: shop, labels: {app: frontend}}
spec:
  replicas: 2
  strategy: {type: Recreate}
  selector: {matchLabels: {app: frontend}}
  template:
    metadata: {labels: {app: frontend}}
    spec:
      nodeSelector: {pool: web}
      terminationGracePeriodSeconds: 1
      containers:
        - name: frontend
          image: shop/frontend:1.4
          ports: [{containerPort: 8080}]
          env:
            - {name: BACKEND_URL, valueFrom: {configMapKeyRef: {name: frontend, key: backend-url}}}
            - {name: PAYMENT_KEY, valueFrom: {secretKeyRef: {name: payment, key: key}}}
          resources: {requests: {cpu: 200m}, limits: {memory: 128Mi}}
          readinessProbe: {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 4, periodSeconds: 5}
          livenessProbe: {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 10}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: backend, namespace: shop, labels: {app: backend}}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app: backend}}
  template:
    metadata: {labels: {app: backend}}
    spec:
      serviceAccountName: backend
      terminationGracePeriodSeconds: 1
      containers:
        - name: backend
          image: shop/backend:2.1
          ports: [{containerPort: 9090}]
          resources: {requests: {cpu: 200m}, limits: {memory: 128Mi}}
          readinessProbe: {httpGet: {path: /healthz, port: 9090}, initialDelaySeconds: 1, periodSeconds: 5}
          livenessProbe: {httpGet: {path: /healthz, port: 9090}, initialDelaySeconds: 10}
          volumeMounts: [{name: orders, mountPath: /data}]
      volumes: [{name: orders, persistentVolumeClaim: {claimName: orders}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: newsletter, namespace: shop, labels: {app: newsletter}}
spec:
  selector: {matchLabels: {app: newsletter}}
  template:
    metadata: {labels: {app: newsletter}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: newsletter, image: "shop/newsletter:3.1"}]
