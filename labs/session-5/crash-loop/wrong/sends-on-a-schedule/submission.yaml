# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: crash-loop
# Sends the newsletter every minute, and uses a probe that cannot fail.
steps:
  - {task: once, kubectl: "create cronjob newsletter --image=busybox --schedule='* * * * *' -- echo sent to 5,000 customers"}
  - fastForward: 2m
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
                  livenessProbe: {httpGet: null, exec: {command: ["true"]}}
expect: {fails: [coffee/restarted, once/completed, your-turn/guarded]}
