# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: read-a-failure
steps:
  - {task: pull, kubectl: delete pods -l app=menu}
  - {task: crash, kubectl: delete pods -l app=db}
  - {task: your-turn, kubectl: delete pods -n counter --all}
expect: {fails: [pull/runs, crash/runs, your-turn/runs]}
