# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-retire-an-application
steps:
  - kubectl: delete deployment,pvc --all -n ${ns}
expect: {fails: [question/retained]}
