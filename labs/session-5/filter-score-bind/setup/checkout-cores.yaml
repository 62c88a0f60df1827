- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: checkout, namespace: shop}
  spec:
    strategy: {type: Recreate}
    selector: {matchLabels: {app: checkout}}
    template:
      metadata: {labels: {app: checkout}}
      spec:
        nodeSelector: {kubernetes.io/hostname: worker3}
        containers: [{name: checkout, image: "nginx:1.27", resources: {requests: {cpu: 900m, memory: 256Mi}}}]
