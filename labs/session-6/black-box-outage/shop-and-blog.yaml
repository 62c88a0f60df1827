{apiVersion: v1, kind: Namespace, metadata: {name: store}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, namespace: store, labels: {app: shop}}
spec:
  replicas: 2
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      nodeSelector: {disk: ssd}
      containers: [{name: shop, image: "nginx:1.27", ports: [{containerPort: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: shop, namespace: store}
spec: {selector: {app: shop}, ports: [{port: 80}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: blog, labels: {app: blog}}
spec:
  replicas: 1
  selector: {matchLabels: {app: blog}}
  template:
    metadata: {labels: {app: blog}}
    spec:
      nodeName: worker1
      containers: [{name: blog, image: "nginx:1.27"}]
