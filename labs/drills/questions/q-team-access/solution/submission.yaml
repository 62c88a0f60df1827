# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-team-access
steps:
  - kubectl: create role viewer -n ${ns} --verb=get,list --resource=pods,pods/log,${resource}
  - kubectl: create role patcher -n ${ns} --verb=get,patch --resource=deployments --resource-name=${app}
  - kubectl: create rolebinding viewer -n ${ns} --role=viewer --group=${team}
  - kubectl: create rolebinding patcher -n ${ns} --role=patcher --group=${team}
