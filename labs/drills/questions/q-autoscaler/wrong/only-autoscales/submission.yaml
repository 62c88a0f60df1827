# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-autoscaler
steps:
  - kubectl: autoscale deployment ${app} -n ${ns} --min=2 --max=${most} --cpu=${target}%
expect: {fails: [question/request, question/window]}
