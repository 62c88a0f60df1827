# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: read-a-failure
# Repairs only the pod of menu, misnames the password's variable, and chooses another currency.
steps:
  - {task: pull, kubectl: "set image pods -l app=menu menu=cafe/menu:2.0"}
  - {task: crash, kubectl: set env deployment db PASSWORD=espresso}
  - {task: your-turn, kubectl: create configmap money -n counter}
  - kubectl: set image deployment till -n counter till=cafe/till:2.0
  - kubectl: set env deployment till -n counter CURRENCY=USD
expect: {fails: [pull/runs, crash/runs, your-turn/currency]}
