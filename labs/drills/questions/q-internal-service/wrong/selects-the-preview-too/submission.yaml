# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-internal-service
steps:
  - kubectl: create service clusterip ${app} -n ${ns} --tcp=80:${port} --tcp=9090:9102
expect: {fails: [question/selected]}
