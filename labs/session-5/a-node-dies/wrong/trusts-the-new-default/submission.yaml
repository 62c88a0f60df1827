# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: a-node-dies
# Answers with the default instead of this cluster's setting.
steps:
  - {task: power-off, fault: {id: dead, powerOff: node/worker2}}
  - fastForward: 45s
  - {task: eviction, fastForward: 300s}
  - {task: come-back, heal: dead}
answers: {not-ready-after: 50, evicted-after: 300}
expect: {fails: [power-off/not-ready-after, your-turn/recovered]}
