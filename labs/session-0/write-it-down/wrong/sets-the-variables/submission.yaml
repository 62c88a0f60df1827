# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-it-down
# Writes the values into the Deployments.
steps:
  - {task: write, kubectl: create configmap settings --from-literal=SPECIAL=lemonade}
  - {task: change, kubectl: set env deployment menu SPECIAL=cocoa}
  - {task: your-turn, kubectl: set env deployment sign CLOSES=9pm}
answers: {image: "cafe/menu:2.3"}
expect: {fails: [write/used, change/served, your-turn/may-change]}
