# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-silent-service
steps:
  - kubectl: describe service ${app} -n ${ns}
  - kubectl: get pods -n ${ns} --show-labels
  - kubectl: set selector service ${app} -n ${ns} app=${app},tier=api
  - kubectl: >-
      patch service ${app} -n ${ns} --type=merge -p '{"spec": {"ports": [{"port": 80, "targetPort": "web"}]}}'
