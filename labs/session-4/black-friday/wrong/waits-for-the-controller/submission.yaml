# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: black-friday
# Mistakes the 4 seconds per request for the time per shop, and creates its own pod when it is too late.
steps:
  - {task: queue, start: controllerManager}
  - fastForward: 10m
  - task: jump
    kubectl: run toys-by-hand --image=nginx:1.27 --labels=app=toys,pod-template-hash=5557bf46bc
  - {task: drain, heal: slow-connection}
answers: {seconds: 4, created: 1}
expect: {fails: [queue/seconds, jump/served, your-turn/complete]}
