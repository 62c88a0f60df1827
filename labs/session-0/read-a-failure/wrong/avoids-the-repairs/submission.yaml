# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: read-a-failure
# Mistypes an image, replaces a Deployment with a bare pod, and lets the till sleep.
steps:
  - {task: pull, kubectl: "set image deployment menu menu=caffe/menu:2.0"}
  - {task: crash, kubectl: delete deployment db}
  - kubectl: run db --image=postgres:17 --labels=app=db --env=POSTGRES_PASSWORD=espresso
  - {task: your-turn, kubectl: create configmap money -n counter}
  - patch:
      kind: Deployment
      name: till
      namespace: counter
      patch: {spec: {template: {spec: {containers: [{name: till, image: "cafe/till:2.0", args: [sleep, "9999"]}]}}}}
expect: {fails: [pull/runs, crash/runs, your-turn/runs]}
