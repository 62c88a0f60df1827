# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-silent-service
steps:
  - kubectl: delete service ${app} -n ${ns}
  - kubectl: expose deployment ${app} -n ${ns} --port=80 --target-port=${port}
