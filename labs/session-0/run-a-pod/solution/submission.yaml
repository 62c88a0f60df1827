# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: run-a-pod
steps:
  - {task: run, kubectl: run web --image=nginx}
  - {task: look, answer: {id: address, value: {cel: web.status.podIP, objects: {web: {kind: Pod, name: web}}}}}
  - {task: delete, kubectl: delete pod web}
  - {task: your-turn, kubectl: "delete pod ${faulty}"}
  - kubectl: run ${faulty} --image=cafe/till:2.0
