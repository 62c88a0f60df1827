{apiVersion: v1, kind: Namespace, metadata: {name: pay}}
---
apiVersion: v1
kind: Pod
metadata: {name: ledger, namespace: pay, labels: {app: ledger, team: pay}}
spec: {nodeName: "${ledgerNode}", containers: [{name: ledger, image: redis}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: checkout, namespace: pay}
spec:
  replicas: 3
  strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}
  selector: {matchLabels: {app: checkout}}
  template:
    metadata: {labels: {app: checkout, team: pay}}
    spec:
      containers: [{name: checkout, image: "nginx:1.27"}]
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: checkout}}}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app: checkout}}
