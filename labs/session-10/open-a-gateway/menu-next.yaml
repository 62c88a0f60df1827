apiVersion: v1
kind: Pod
metadata: {name: menu-next, labels: {app: menu-next}}
spec: {containers: [{name: web, image: "cafe/menu:2.0"}]}
---
apiVersion: v1
kind: Service
metadata: {name: menu-next}
spec:
  selector: {app: menu-next}
  ports: [{port: 80, targetPort: 8080}]
