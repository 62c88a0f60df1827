apiVersion: v1
kind: ConfigMap
metadata: {name: runbook}
data:
  step-1: |
    kubectl run reports --image=nginx --replicas=${replicas}
  step-2: |
    kubectl exec checkout -- echo $SHOP_BUILD
