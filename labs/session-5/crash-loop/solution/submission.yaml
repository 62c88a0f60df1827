# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: crash-loop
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
    only: {cause: memory}
    kubectl: -n parcels set resources deployment tracker --limits=memory=256Mi
  - task: your-turn
    only: {cause: probe}
    kubectl: >-
      -n parcels patch deployment tracker -p '{"spec": {"template": {"spec": {"containers":
      [{"name": "tracker", "startupProbe": {"httpGet": {"path": "/healthz", "port": 8080}, "failureThreshold": 6}}]}}}}'
  - task: your-turn
    only: {cause: variable}
    kubectl: -n parcels set env deployment/tracker DB_HOST=db.parcels
answers: {exit-code: 0, sent: 11, longest-pause: 300}
