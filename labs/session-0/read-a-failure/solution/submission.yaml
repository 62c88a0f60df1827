# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: read-a-failure
steps:
  - {task: pull, kubectl: "set image deployment menu menu=cafe/menu:2.0"}
  - {task: crash, kubectl: set env deployment db POSTGRES_PASSWORD=espresso}
  - {task: your-turn, only: {cause: image}, kubectl: "set image deployment till -n counter till=cafe/till:2.0"}
  - {task: your-turn, only: {cause: variable}, kubectl: set env deployment till -n counter CURRENCY=EUR}
  - {task: your-turn, only: {cause: configMap}, kubectl: create configmap money -n counter --from-literal=CURRENCY=EUR}
