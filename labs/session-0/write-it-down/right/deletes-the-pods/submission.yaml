# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-it-down
# Uses envFrom, creates the sign's ConfigMap again, and deletes the pods instead of restarting the Deployments.
steps:
  - {task: write, kubectl: create configmap settings --from-literal=SPECIAL=lemonade}
  - patch: {kind: Deployment, name: menu, patch: {spec: {template: {spec: {containers: [{name: menu, envFrom: [{configMapRef: {name: settings}}]}]}}}}}
  - wait: 5s
  - {task: change, patch: {kind: ConfigMap, name: settings, patch: {data: {SPECIAL: cocoa}}}}
  - kubectl: delete pods -l app=menu
  - {task: your-turn, kubectl: "delete configmap ${hours}"}
  - kubectl: create configmap ${hours} --from-literal=OPENS=7am --from-literal=CLOSES=9pm
  - kubectl: delete pods -l app=sign
answers: {image: "cafe/menu:2.3"}
