# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-silent-service
steps:
  - kubectl: set selector service ${app} -n ${ns} app=${app},tier=api
expect: {fails: [question/answers]}
