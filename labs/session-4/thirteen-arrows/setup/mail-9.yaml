apiVersion: apps/v1
kind: Deployment
metadata: {name: mail, namespace: store}
spec:
  replicas: 2
  selector: {matchLabels: {app: mail}}
  template:
    metadata: {labels: {app: mail}}
    spec:
      serviceAccountName: mail
      containers: [{name: mail, image: "nginx:1.27", envFrom: [{configMapRef: {name: mailer}}]}]
