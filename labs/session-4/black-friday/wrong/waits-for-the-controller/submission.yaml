# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-friday
# Mistakes the 4 seconds per request for the time per shop, and swaps the controller's pod for its own when it is too late.
steps:
  - {task: queue, start: controllerManager}
  - fastForward: 10m
  - {task: jump, stop: controllerManager}
  - delete: {kind: Pod, labelSelector: app=toys}
  - kubectl: run toys-by-hand --image=nginx:1.27 --labels=app=toys,pod-template-hash=5557bf46bc
  - {task: drain, heal: slow-connection}
  - start: controllerManager
answers: {seconds: 4, created: 1}
expect: {fails: [queue/seconds, jump/served, your-turn/complete]}
