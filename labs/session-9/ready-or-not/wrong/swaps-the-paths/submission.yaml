# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: ready-or-not
# Asks /healthz for readiness, and /ready for liveness.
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
                  readinessProbe: {httpGet: {path: /healthz, port: 8080}}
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
                  livenessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 5}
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
                  startupProbe: {failureThreshold: 20}
                  readinessProbe: {httpGet: {path: /healthz, port: 8080}}
                  livenessProbe: {httpGet: {path: /healthz}}
expect: {fails: [readiness/served, liveness/probed, startup/starts, your-turn/guarded]}
