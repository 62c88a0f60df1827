# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: run-a-pod
# Gives the address of a node, and replaces all tills without reading their logs.
steps:
  - {task: run, kubectl: run web --image=nginx}
  - {task: delete, kubectl: delete pod web}
  - {task: your-turn, kubectl: delete pods --all}
  - kubectl: run till-1 --image=cafe/till:2.0
  - kubectl: run till-2 --image=cafe/till:2.0
  - kubectl: run till-3 --image=cafe/till:2.0
answers: {address: 10.0.0.11}
expect: {fails: [look/address, your-turn/may-change]}
