# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: read-a-failure
# Creates the Deployments again, and keeps the password in a Secret.
steps:
  - {task: pull, kubectl: delete deployment menu}
  - kubectl: create deployment menu --image=cafe/menu:2.0
  - {task: crash, kubectl: create secret generic db --from-literal=POSTGRES_PASSWORD=espresso}
  - kubectl: set env deployment db --from=secret/db
  - {task: your-turn, kubectl: delete deployment till -n counter}
  - kubectl: create deployment till -n counter --image=cafe/till:2.0
  - kubectl: set env deployment till -n counter CURRENCY=EUR
