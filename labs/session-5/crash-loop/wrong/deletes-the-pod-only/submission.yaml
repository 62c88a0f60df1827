# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: crash-loop
# Assumes that the program ran once, and deletes the pod instead of choosing a policy.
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
answers: {exit-code: 0, sent: 1, longest-pause: 0}
expect: {fails: [coffee/sent, coffee/longest-pause, once/completed, your-turn/answers]}
