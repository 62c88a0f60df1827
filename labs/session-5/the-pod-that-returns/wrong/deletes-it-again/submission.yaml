# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-pod-that-returns
# Believes that each deletion stops the container, and that forcing the deletion will work.
steps:
  - {task: delete, delete: {kind: Pod, name: sale-worker1}}
  - wait: 5s
  - {task: stop, delete: {kind: Pod, name: sale-worker1, gracePeriodSeconds: 0}}
answers: {starts: 3, file: half-price.yaml}
expect: {fails: [delete/starts, stop/with-a-pod, your-turn/stopped]}
