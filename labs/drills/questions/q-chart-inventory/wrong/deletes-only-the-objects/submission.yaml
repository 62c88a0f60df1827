# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-chart-inventory
steps:
  - kubectl: delete deployment,service ${old}-nginx -n ${ns}
answers: {failed: "${failed}", room: "${room}"}
expect: {fails: [question/removed]}
