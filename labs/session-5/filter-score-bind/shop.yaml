{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: catalog, namespace: shop}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: catalog}}
  template:
    metadata: {labels: {app: catalog}}
    spec:
      nodeSelector: {kubernetes.io/hostname: worker3}
      containers: [{name: catalog, image: shop/catalog, resources: {requests: {cpu: 1400m, memory: 2800Mi}}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: reviews, namespace: shop}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: reviews}}
  template:
    metadata: {labels: {app: reviews}}
    spec:
      nodeSelector: {kubernetes.io/hostname: worker3}
      containers: [{name: reviews, image: shop/reviews, resources: {requests: {cpu: 1100m, memory: 2200Mi}}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: sessions, namespace: shop}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: sessions}}
  template:
    metadata: {labels: {app: sessions}}
    spec:
      nodeSelector: {kubernetes.io/hostname: worker3}
      containers: [{name: sessions, image: shop/sessions, resources: {requests: {cpu: 1100m, memory: 2200Mi}}}]
