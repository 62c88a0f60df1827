apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {pod-security.kubernetes.io/enforce: baseline}}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: budget, namespace: shop}
spec: {hard: {pods: "10"}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: frontend, namespace: shop}
data: {backend-url: "http://backend"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: prices, namespace: shop}
data: {list: "tea 4, coffee 5"}
---
apiVersion: v1
kind: Secret
metadata: {name: payment, namespace: shop}
stringData: {key: demo-7f3a}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: backend, namespace: shop}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: read-prices, namespace: shop}
rules: [{apiGroups: [""], resources: [configmaps], resourceNames: [prices], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: read-prices, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: read-prices}
subjects: [{kind: ServiceAccount, name: backend, namespace: shop}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: orders, namespace: shop}
spec: {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: backend, namespace: shop}
spec:
  podSelector: {matchLabels: {app: backend}}
  ingress: [{from: [{podSelector: {matchLabels: {app: frontend}}}], ports: [{port: 9090}]}]
---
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
# With a rolling update, the old pods would keep serving after a cause has broken the template.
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
          image: shop/frontend:1.3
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
          image: shop/backend:2.0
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
      nodeSelector: {pool: web}
      terminationGracePeriodSeconds: 1
      containers: [{name: newsletter, image: "shop/newsletter:3.0"}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: customer, labels: {app: customer}}
spec:
  selector: {matchLabels: {app: customer}}
  template:
    metadata: {labels: {app: customer}}
    spec:
      nodeName: worker1
      terminationGracePeriodSeconds: 1
      containers: [{name: customer, image: curlimages/curl, command: [sleep, infinity]}]
