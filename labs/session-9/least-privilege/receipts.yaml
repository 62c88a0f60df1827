apiVersion: v1
kind: Namespace
metadata:
  name: counter
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: budget, namespace: counter}
spec:
  hard: {requests.memory: 256Mi}
---
apiVersion: v1
kind: LimitRange
metadata: {name: sizes, namespace: counter}
spec:
  limits:
    - {type: Container, defaultRequest: {memory: 64Mi}, default: {memory: 128Mi}, max: {memory: 512Mi}}
---
apiVersion: v1
kind: Secret
metadata: {name: printer, namespace: counter}
data: {token: cGFwZXItMDgxNQ==}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: receipts, namespace: counter}
spec:
  replicas: 0
  strategy: {type: Recreate}
  # The ReplicaSets from before the lab's mistakes would give them away.
  revisionHistoryLimit: 0
  selector: {matchLabels: {app: receipts}}
  template:
    metadata: {labels: {app: receipts}}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: receipts
          image: cafe/receipts:1.0
          env: [{name: TOKEN, valueFrom: {secretKeyRef: {name: printer, key: token}}}]
          resources: {requests: {memory: 64Mi}, limits: {memory: 128Mi}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
