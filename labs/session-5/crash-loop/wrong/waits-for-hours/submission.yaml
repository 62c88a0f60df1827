# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: crash-loop
# Sends the newsletter from three pods at once, and lets a start hang for hours.
steps:
  - task: once
    create:
      manifest:
        apiVersion: batch/v1
        kind: Job
        metadata: {name: mailing}
        spec:
          parallelism: 3
          template: {spec: {restartPolicy: Never, containers: [{name: mailing, image: busybox, args: [echo, "sent to 5,000 customers"]}]}}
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
                  startupProbe: {httpGet: {path: /healthz, port: 8080}, failureThreshold: 1000}
  - wait: 40s
expect: {fails: [coffee/restarted, once/completed, your-turn/guarded]}
