# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: crash-loop
# Sets the memory limit on the pod instead of its container.
steps:
  - {task: coffee, kubectl: "run newsletter --image=busybox -- echo sent to 5,000 customers"}
  - fastForward: 30m
  - {task: once, kubectl: delete pod newsletter}
  - kubectl: run newsletter --image=busybox --restart=Never -- echo sent to 5,000 customers
  - task: your-turn
    patch:
      kind: Deployment
      namespace: parcels
      name: tracker
      patch:
        spec:
          template:
            spec:
              resources: {limits: {memory: 512Mi}}
              containers:
                - name: tracker
                  env: [{name: DB_HOST, value: db.parcels}]
                  resources: null
                  livenessProbe: {initialDelaySeconds: 30}
answers: {exit-code: 0, sent: 11, longest-pause: 300}
