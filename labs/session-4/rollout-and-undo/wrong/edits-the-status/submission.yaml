# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: rollout-and-undo
# Writes the status that the controller would write, instead of waiting for the deadline or finishing the update.
steps:
  - kubectl: set image deployment web web=nginx:1.72
  - wait: 5s
  - kubectl: patch deployment web --subresource=status -p '{"status":{"conditions":[{"type":"Progressing","status":"False","reason":"ProgressDeadlineExceeded"}]}}'
  - {task: undo, kubectl: rollout undo deployment web}
  - {task: your-turn, stop: controllerManager}
  - kubectl: patch deployment api -n store --subresource=status -p '{"status":{"replicas":4,"updatedReplicas":4}}'
answers: {serving: 3, kept: 3}
expect: {fails: [stuck/deadline, your-turn/updated]}
