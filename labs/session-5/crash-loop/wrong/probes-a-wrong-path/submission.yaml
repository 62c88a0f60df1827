# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: crash-loop
# Sends the newsletter in a loop, and uses a probe that always fails.
steps:
  - {task: once, kubectl: "run newsletter --image=busybox --restart=Never -- sh -c 'for i in 1 2 3; do echo sent to 5,000 customers; done'"}
  - task: your-turn
    patch:
      kind: Deployment
      namespace: parcels
      name: tracker
      patch:
        spec:
          template:
            spec:
              containers:
                - name: tracker
                  env: [{name: DB_HOST, value: db.parcels}]
                  resources: {limits: {memory: 256Mi}}
                  livenessProbe: {initialDelaySeconds: 120, httpGet: null, exec: {command: [curl, -f, "http://localhost:8080/health"]}}
  - wait: 40s
expect: {fails: [coffee/restarted, once/completed, your-turn/answers]}
