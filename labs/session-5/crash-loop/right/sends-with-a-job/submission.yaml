# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: crash-loop
# Sends the newsletter with a Job while a debug pod is running, and probes a named port.
steps:
  - {task: coffee, kubectl: "run newsletter --image=busybox -- echo sent to 5,000 customers"}
  - fastForward: 30m
  - kubectl: delete pod newsletter
  - {task: once, kubectl: run debug --image=busybox -- sleep 3600}
  - kubectl: create job mailing --image=busybox -- echo sent to 5,000 customers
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
                  ports: [{name: http, containerPort: 8080}]
                  livenessProbe: {httpGet: {port: http}, initialDelaySeconds: 25}
answers: {exit-code: 0, sent: 12, longest-pause: 5m}
