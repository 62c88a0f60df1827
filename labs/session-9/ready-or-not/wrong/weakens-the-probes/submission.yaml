# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: ready-or-not
# The containers run, but nothing notices in time if they hang.
steps:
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
                  livenessProbe: {failureThreshold: 20}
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
                  startupProbe: null
                  readinessProbe: {httpGet: {port: 8080}}
                  livenessProbe: null
expect: {fails: [readiness/probed, liveness/probed, startup/guarded, your-turn/guarded]}
