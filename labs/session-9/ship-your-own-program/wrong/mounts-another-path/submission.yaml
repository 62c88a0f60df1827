# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: ship-your-own-program
# Redis writes to /data, so the claim stays empty.
steps:
  - apply: {file: redis.yaml}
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
                  env: [{name: REDIS_HOST, value: redis}]
                  readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2}
expect: {fails: [your-turn/kept]}
