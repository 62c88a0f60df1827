# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-refused-requests
steps:
  - kubectl: logs deployment/${app} -n ${ns}
  - kubectl: create role lister -n ${other} --verb=list --resource=${resource}
  - kubectl: create rolebinding lister -n ${other} --role=lister --serviceaccount=${ns}:${account}
