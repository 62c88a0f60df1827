# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-it-down
steps:
  - {task: your-turn, patch: {kind: ConfigMap, name: hours-harbor, patch: {data: {CLOSES: 9pm}}}}
  - patch: {kind: ConfigMap, name: hours-park, patch: {data: {CLOSES: 9pm}}}
  - patch: {kind: ConfigMap, name: hours-station, patch: {data: {CLOSES: 9pm}}}
  - kubectl: rollout restart deployment sign
answers: {image: "cafe/menu:2.3"}
expect: {fails: [write/stored, change/served, your-turn/may-change]}
