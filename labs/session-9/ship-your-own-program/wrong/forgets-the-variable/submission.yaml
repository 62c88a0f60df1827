# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: ship-your-own-program
# The counter exits at once, and Redis has no claim.
steps:
  - kubectl: create deployment redis --image=redis:7
  - kubectl: expose deployment redis --port=6379
  - kubectl: create deployment counter --image=counter:1 --replicas=0
  - kubectl: expose deployment counter --port=80 --target-port=8080
  - patch:
      kind: Deployment
      name: counter
      patch:
        spec:
          replicas: 1
          template:
            spec:
              containers:
                - name: counter
                  readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2}
expect: {fails: [your-turn/claim, your-turn/runs]}
