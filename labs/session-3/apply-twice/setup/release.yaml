apiVersion: v1
kind: ConfigMap
metadata: {name: release}
data:
  cart.yaml: |
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: cart}
    spec:
      replicas: 2
      selector: {matchLabels: {app: cart}}
      template:
        metadata: {labels: {app: cart}}
        spec:
          containers:
            - name: cart
              image: nginx:1.28
              env:
                - {name: CURRENCY, value: KRW}
