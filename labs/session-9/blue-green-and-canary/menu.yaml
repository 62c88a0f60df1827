apiVersion: apps/v1
kind: Deployment
metadata: {name: menu-blue}
spec:
  replicas: 3
  selector: {matchLabels: {app: menu, track: blue}}
  template:
    metadata: {labels: {app: menu, track: blue}}
    spec: {containers: [{name: menu, image: "cafe/menu:1.0"}]}
---
apiVersion: v1
kind: Service
metadata: {name: menu}
spec:
  selector: {app: menu, track: blue}
  ports: [{port: 80, targetPort: 8080}]
