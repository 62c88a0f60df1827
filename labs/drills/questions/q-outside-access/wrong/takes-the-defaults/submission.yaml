# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-outside-access
steps:
  - kubectl: >-
      patch service ${app} -n ${ns} -p '{"spec": {"type": "NodePort", "sessionAffinity": "ClientIP"}}'
expect: {fails: [question/open, question/source, question/sticky]}
