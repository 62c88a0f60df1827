# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-waiting-pods
steps:
  - kubectl: delete pods --all -n ${ns}
  - kubectl: run report-1 -n ${ns} --image=nginx:1.27
expect: {fails: [question/large, question/ignored, question/same]}
