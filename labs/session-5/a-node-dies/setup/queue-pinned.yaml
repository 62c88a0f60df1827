- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: queue, namespace: orders}
  spec:
    selector: {matchLabels: {app: queue}}
    template:
      metadata: {labels: {app: queue}}
      spec:
        nodeSelector: {kubernetes.io/hostname: worker2}
        tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 5}]
        containers: [{name: queue, image: "nginx:1.27"}]
