# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: run-to-completion
# Also runs the report in every minute of its hour.
steps:
  - {task: once, kubectl: create deployment stocktake --image=cafe/stocktake}
  - {task: your-turn, kubectl: create deployment sensor --image=cafe/sensor --replicas=2}
  - kubectl: create deployment ledger --image=cafe/ledger --replicas=${copies}
  - kubectl: "create cronjob report --image=cafe/report --schedule='* ${hour} * * *'"
expect:
  fails: [once/done, many/six, fail/three, schedule/nightly, schedule/alone, your-turn/sensor, your-turn/ledger, your-turn/report]
