apiVersion: v1
kind: Service
metadata: {name: ledger, namespace: finance}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: ledger}, ports: [{name: api, port: 7000}]}
---
# causes/claim-template-renamed.yaml repeats this manifest.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ledger, namespace: finance}
spec:
  serviceName: ledger
  replicas: 3
  selector: {matchLabels: {app: ledger}}
  template:
    metadata: {labels: {app: ledger}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: ledger
          image: finance/ledger:2.${release}
          ports: [{containerPort: 7000}]
          readinessProbe: {httpGet: {path: /healthz, port: 7000}, initialDelaySeconds: 1, periodSeconds: 3}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: accountant, labels: {app: accountant}}
spec:
  selector: {matchLabels: {app: accountant}}
  template:
    metadata: {labels: {app: accountant}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: accountant, image: "finance/accountant:2.0"}]
