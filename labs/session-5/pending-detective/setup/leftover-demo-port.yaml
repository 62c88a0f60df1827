- apiVersion: v1
  kind: Pod
  metadata: {name: leftover-demo, namespace: finance}
  spec:
    nodeName: ${node}
    containers: [{name: demo, image: "nginx:1.27", ports: [{containerPort: 80, hostPort: 8080}]}]
