apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  containers:
    - {name: web, image: shop/web, env: [{name: DB_HOST, value: db}], readinessProbe: {httpGet: {port: 8080, path: /healthz}}}
