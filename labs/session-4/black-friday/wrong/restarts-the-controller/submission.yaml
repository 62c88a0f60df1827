# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-friday
# Believes that a restart makes the controller manager faster. The restart takes time, and the queue is as long as before.
steps:
  - {task: queue, start: controllerManager}
  - fastForward: 1m
  - {task: jump, stop: controllerManager}
  - start: controllerManager
  - fastForward: 1m
  - {task: drain, heal: slow-connection}
answers: {seconds: 8, created: 1}
expect: {fails: [jump/served, your-turn/complete]}
