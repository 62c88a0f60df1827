# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-internal-service
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: v1
      kind: Service
      metadata: {name: ${app}}
      spec:
        selector: {app: ${app}, track: ${track}}
        ports: [{name: web, port: 80, targetPort: web}, {name: metrics, port: 9090, targetPort: metrics}]
