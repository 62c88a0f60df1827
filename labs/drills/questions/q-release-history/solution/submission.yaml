# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-release-history
steps:
  - kubectl: rollout history deployment/${app} -n ${ns} --revision=${last}
  - kubectl: rollout undo deployment/${app} -n ${ns} --to-revision=${last}
  - kubectl: >-
      patch deployment ${app} -n ${ns} -p '{"spec": {"strategy": {"rollingUpdate": {"maxSurge": ${surge}, "maxUnavailable": 0}}}}'
answers: {revision: "${last}"}
