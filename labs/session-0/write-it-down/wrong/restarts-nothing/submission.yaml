# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-it-down
steps:
  - {task: write, kubectl: create configmap settings --from-literal=SPECIAL=lemonade}
  - kubectl: set env deployment menu --from=configmap/settings
  - wait: 5s
  - {task: change, patch: {kind: ConfigMap, name: settings, patch: {data: {SPECIAL: cocoa}}}}
  - {task: your-turn, patch: {kind: ConfigMap, name: "${hours}", patch: {data: {CLOSES: 9pm}}}}
answers: {image: menu}
expect: {fails: [read/image, change/served, your-turn/shown]}
