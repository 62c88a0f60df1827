# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-workload-identity
steps:
  - kubectl: create serviceaccount ${app}-agent -n ${ns}
  - kubectl: set serviceaccount deployment/${app} ${app}-agent -n ${ns}
  - kubectl: create clusterrole lister --verb=list,watch --resource=${resource},pods
  - kubectl: create clusterrolebinding lister --clusterrole=lister --serviceaccount=${ns}:${app}-agent
expect: {fails: [question/nothing-else]}
