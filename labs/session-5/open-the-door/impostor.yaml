apiVersion: v1
kind: Pod
metadata:
  name: impostor
  labels: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/component: controller, outsider: "true"}
spec: {nodeName: worker2, containers: [{name: client, image: busybox, command: [sleep, infinity]}]}
