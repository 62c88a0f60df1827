apiVersion: v1
kind: Namespace
metadata: {name: newcomers}
---
apiVersion: v1
kind: Pod
metadata:
  name: visitor
  namespace: newcomers
  labels: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/component: controller, outsider: "true"}
spec: {nodeName: worker1, containers: [{name: client, image: busybox, command: [sleep, infinity]}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: visitor
  namespace: kube-system
  labels: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/component: controller, outsider: "true"}
spec: {nodeName: worker1, containers: [{name: client, image: busybox, command: [sleep, infinity]}]}
