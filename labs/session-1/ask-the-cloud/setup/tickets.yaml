{apiVersion: v1, kind: Namespace, metadata: {name: "${team}"}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: tickets}
spec:
  selector: {matchLabels: {app: tickets}}
  template:
    metadata: {labels: {app: tickets}}
    spec:
      nodeName: worker1
      containers: [{name: web, image: hashicorp/http-echo, args: ["-listen=:80", -text=tickets]}]
