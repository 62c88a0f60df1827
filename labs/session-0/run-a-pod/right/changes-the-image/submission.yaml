# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: run-a-pod
# Names a version of nginx, and changes the image of the faulty pod instead of deleting it.
steps:
  - {task: run, kubectl: "run web --image=nginx:1.27"}
  - {task: look, answer: {id: address, value: {cel: web.status.podIP, objects: {web: {kind: Pod, name: web}}}}}
  - {task: delete, kubectl: delete pods --all}
  - {task: your-turn, kubectl: "set image pod ${faulty} *=cafe/till:2.0"}
