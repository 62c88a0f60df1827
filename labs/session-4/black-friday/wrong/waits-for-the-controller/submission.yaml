# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: black-friday
# Mistakes the 4 seconds per request for the time per shop, and believes that only the controller can create the pods.
steps:
  - {task: queue, start: controllerManager}
  - fastForward: 10m
answers: {seconds: 4, created: 1}
expect: {fails: [queue/seconds, jump/served, your-turn/back]}
