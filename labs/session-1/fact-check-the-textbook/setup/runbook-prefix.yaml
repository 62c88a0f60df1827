apiVersion: v1
kind: ConfigMap
metadata: {name: runbook}
data:
  step-1: |
    kubectl create deployment reports --image=nginx -- --replicas=${replicas}
  step-2: |
    etcdctl get /shop/build --print-value-only
