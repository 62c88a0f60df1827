# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-release-history
steps:
  - kubectl: >-
      patch deployment ${app} -n ${ns} -p '{"spec": {"strategy": {"rollingUpdate": {"maxSurge": ${surge}, "maxUnavailable": 0}}}}'
  - kubectl: set env deployment/${app} -n ${ns} CHANNEL=stable BUILD=b${build}
answers: {revision: "${last}"}
