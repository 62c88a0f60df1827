# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: crash-loop
# Waits only twelve minutes, and replaces the server with one that just answers the probe.
steps:
  - {task: coffee, kubectl: "run newsletter --image=busybox -- echo sent to 5,000 customers"}
  - fastForward: 12m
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
                  image: busybox
                  command: [sh, -c, "echo tracking > /tmp/healthz; httpd -f -p 8080 -h /tmp"]
answers: {exit-code: 0, sent: 11, longest-pause: 300}
expect: {fails: [coffee/restarted, once/completed, your-turn/answers]}
