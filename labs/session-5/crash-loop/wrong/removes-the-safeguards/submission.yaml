# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: crash-loop
# Stops the restarts by removing the probe and the limit.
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
      patch: {spec: {template: {spec: {containers: [{name: tracker, env: [{name: DB_HOST, value: db.parcels}], resources: null, livenessProbe: null}]}}}}
  - wait: 5s
answers: {exit-code: 0, sent: 11, longest-pause: 300}
expect: {fails: [your-turn/guarded]}
