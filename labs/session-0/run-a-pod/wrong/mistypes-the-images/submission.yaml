# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: run-a-pod
steps:
  - {task: run, kubectl: run web --image=ngnix}
  - {task: your-turn, kubectl: "delete pod ${faulty}"}
  - kubectl: run ${faulty} --image=cafe/till
expect: {fails: [run/running, look/address, delete/gone, your-turn/replaced]}
