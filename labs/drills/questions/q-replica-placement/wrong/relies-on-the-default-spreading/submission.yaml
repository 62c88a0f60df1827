# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-replica-placement
steps:
  - kubectl: create deployment ${app} -n ${ns} --image=redis:7 --replicas=2
expect: {fails: [question/apart, question/labelled]}
