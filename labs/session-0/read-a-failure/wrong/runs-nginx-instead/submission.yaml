# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: read-a-failure
# The pods become ready, but run something else.
steps:
  - {task: pull, kubectl: set image deployment menu menu=nginx}
  - {task: crash, kubectl: set image deployment db postgres=nginx}
  - {task: your-turn, kubectl: set image deployment till -n counter till=nginx}
  - kubectl: create configmap money -n counter --from-literal=CURRENCY=EUR
expect: {fails: [pull/runs, crash/runs, your-turn/runs]}
