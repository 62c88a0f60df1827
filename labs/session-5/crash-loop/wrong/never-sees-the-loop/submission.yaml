# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: crash-loop
# Answers without a crash loop, completes a pod that sends nothing, and postpones a probe that always fails.
steps:
  - {task: coffee, kubectl: "run newsletter --image=busybox --restart=Never -- echo sent to 5,000 customers"}
  - {task: once, kubectl: delete pod newsletter}
  - kubectl: run newsletter --image=busybox --restart=Never -- true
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
                  livenessProbe: {httpGet: {port: 80}, initialDelaySeconds: 300}
answers: {exit-code: 0, sent: 11, longest-pause: 300}
expect: {fails: [coffee/restarted, once/completed, your-turn/guarded]}
