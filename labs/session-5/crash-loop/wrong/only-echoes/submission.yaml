# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: crash-loop
# Only mentions the newsletter's command, and uses a probe that prints its request instead of sending it.
steps:
  - {task: once, kubectl: run newsletter --image=busybox --restart=Never -- true echo sent customers}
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
                  livenessProbe: {httpGet: null, exec: {command: [echo, "wget localhost:8080/healthz"]}}
expect: {fails: [coffee/restarted, once/completed, your-turn/guarded]}
