apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: midterm}
title: Midterm
minutes: 5
cluster: {etcd: {members: 1}, apiServer: {}, nodes: {count: 1}}
setup: [{apply: {file: settings.yaml}}]  # @exam-comment@
tasks:
  - id: work
    title: Work
    hints: ["@exam-hint@"]
    explanation: "@exam-explanation@"
    deletes: [configmap/@exam-deletion@]
    checks:
      - {id: value, title: "@exam-check-title@", points: 4, has: {of: configmap/c, fields: {data: {k: "@exam-check@"}}}}
      - {id: model, title: Model, points: 1, matches: {file: model.yaml}}
      - {id: script, title: Script, points: 1, script: {file: verify.sh}}
      - {id: word, points: 4, answer: {equals: "'@exam-answer@'"}}
