apiVersion: apps/v1
kind: Deployment
metadata: {name: "${winter}"}
spec:
  selector: {matchLabels: {app: "${winter}"}}
  template:
    metadata: {labels: {app: "${winter}", season: winter}}
    spec: {containers: [{name: menu, image: "cafe/menu:1.0"}]}
