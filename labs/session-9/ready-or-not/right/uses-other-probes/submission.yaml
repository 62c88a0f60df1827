# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: ready-or-not
# Probes with commands and connections, with the default periods, and delays liveness instead of adding a startup probe.
steps:
  - task: readiness
    patch:
      kind: Deployment
      name: menu
      patch:
        spec:
          template:
            spec:
              containers:
                - name: menu
                  readinessProbe: {exec: {command: [wget, -qO-, "http://localhost:8080/"]}}
  - task: liveness
    patch:
      kind: Deployment
      name: menu
      patch:
        spec:
          template:
            spec:
              containers:
                - name: menu
                  livenessProbe: {httpGet: {path: /healthz, port: 8080}}
  - task: startup
    patch:
      kind: Deployment
      name: archive
      patch:
        spec:
          replicas: 1
          template:
            spec:
              containers:
                - name: archive
                  livenessProbe: {initialDelaySeconds: 50}
  - task: your-turn
    patch:
      kind: Deployment
      name: orders
      patch:
        spec:
          template:
            spec:
              containers:
                - name: orders
                  startupProbe: {httpGet: null, tcpSocket: {port: 8080}, failureThreshold: 30}
                  readinessProbe: {httpGet: {path: /ready, port: 8080}}
                  livenessProbe: {httpGet: {path: /healthz, port: 8080}}
