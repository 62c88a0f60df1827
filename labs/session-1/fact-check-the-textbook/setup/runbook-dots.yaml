apiVersion: v1
kind: ConfigMap
metadata: {name: runbook}
data:
  step-1: |
    kubectl create deployment reports --image=nginx --replicas=${replicas} --dry-run=client -o json > reports.json
    kubectl create --raw /apis/extensions/v1beta1/namespaces/default/deployments -f reports.json
  step-2: |
    kubectl get pod checkout -o jsonpath='{.metadata.annotations.shop.example/build}'
