# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: crash-loop
# Infers a crash from the status, mistakes RESTARTS for the number of runs, and recreates the same pod.
steps:
  - task: coffee
    create:
      manifest: &pod
        apiVersion: v1
        kind: Pod
        metadata: {name: newsletter}
        spec: {containers: [{name: newsletter, image: busybox, args: [echo, "sent to 5,000 customers"]}]}
  - fastForward: 30m
  - {task: once, delete: {kind: Pod, name: newsletter}}
  # kubectl delete waits until the pod is gone.
  - wait: 5s
  - create: {manifest: *pod}
  - fastForward: 30m
answers: {exit-code: 1, sent: 10, longest-pause: 300}
expect: {fails: [coffee/exit-code, coffee/sent, once/completed, your-turn/answers]}
