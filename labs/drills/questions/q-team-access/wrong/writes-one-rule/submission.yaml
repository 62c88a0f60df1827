# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-team-access
steps:
  - kubectl: create role team -n ${ns} --verb=get,list,patch --resource=pods,${resource},deployments
  - kubectl: create rolebinding team -n ${ns} --role=team --group=${team}
expect: {fails: [question/logs, question/nothing-else]}
