apiVersion: apps/v1
kind: Deployment
metadata: {name: video, labels: {app: video}}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app: video}}
  template:
    metadata: {labels: {app: video}}
    spec:
      nodeSelector: {kubernetes.io/hostname: worker1}
      containers: [{name: video, image: video-encoder, resources: {requests: {cpu: "1", memory: 2Gi}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: report}
spec:
  nodeName: worker2
  containers: [{name: report, image: report, resources: {requests: {cpu: "2", memory: 4Gi}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: database}
spec:
  nodeName: worker3
  containers: [{name: database, image: database, resources: {requests: {cpu: 3500m, memory: 4Gi}}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: web}}
spec:
  replicas: 0
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "nginx:1.27", resources: {requests: {cpu: "1", memory: 2Gi}}}]
