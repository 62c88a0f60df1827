# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: run-a-pod
# Deletes nothing, and adds a fourth till.
steps:
  - {task: run, kubectl: run web --image=nginx}
  - {task: your-turn, kubectl: "run till-4 --image=cafe/till:2.0"}
expect: {fails: [look/address, delete/gone, your-turn/replaced]}
