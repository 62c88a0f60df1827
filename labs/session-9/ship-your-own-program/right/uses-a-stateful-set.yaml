# Redis is a StatefulSet. The counter has two pods, a named port and a ConfigMap.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store}
spec:
  serviceName: redis
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec:
      containers:
        - name: store
          image: redis:7
          readinessProbe: {exec: {command: [redis-cli, ping]}, periodSeconds: 2}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: redis}
spec:
  selector: {app: store}
  ports: [{port: 6379}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: counter}
data: {REDIS_HOST: redis.default.svc.cluster.local}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: counter}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: web
          image: counter:1
          envFrom: [{configMapRef: {name: counter}}]
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {tcpSocket: {port: http}, periodSeconds: 2}
---
apiVersion: v1
kind: Service
metadata: {name: counter}
spec:
  selector: {app: web}
  ports: [{port: 80, targetPort: http}]
