# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: crash-loop
# Uses an initial delay instead of a startup probe, a command as the probe, and a generous limit.
steps:
  - task: coffee
    create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: newsletter}
        spec: {containers: [{name: newsletter, image: busybox, args: [echo, "sent to 5,000 customers"]}]}
  - fastForward: 30m
  - {task: once, delete: {kind: Pod, name: newsletter}}
  # kubectl delete waits until the pod is gone.
  - wait: 5s
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: newsletter}
        spec: {restartPolicy: OnFailure, containers: [{name: newsletter, image: busybox, args: [echo, "sent to 5,000 customers"]}]}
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
                  resources: {limits: {memory: 1Gi}}
                  livenessProbe: {initialDelaySeconds: 60, httpGet: null, exec: {command: [sh, -c, "wget -qO- localhost:8080/healthz || exit 1"]}}
answers: {exit-code: 0, sent: 11, longest-pause: 300}
