{apiVersion: v1, kind: Namespace, metadata: {name: videos}}
---
apiVersion: v1
kind: Pod
metadata: {name: encoder-1, namespace: videos}
spec:
  nodeName: worker1
  containers: [{name: encoder, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: encoder-2, namespace: videos}
spec:
  nodeName: worker2
  containers: [{name: encoder, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: encoder-3, namespace: videos}
spec:
  nodeName: worker3
  containers: [{name: encoder, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]
