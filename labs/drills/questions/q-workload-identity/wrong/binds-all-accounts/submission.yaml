# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-workload-identity
steps:
  - kubectl: create serviceaccount ${app}-agent -n ${ns}
  - kubectl: set serviceaccount deployment/${app} ${app}-agent -n ${ns}
  - kubectl: create clusterrole lister --verb=list --resource=${resource}
  - kubectl: create clusterrolebinding lister --clusterrole=lister --serviceaccount=${ns}:${app}-agent
  - kubectl: create role watcher -n ${other} --verb=list,watch --resource=pods
  - kubectl: create rolebinding watcher -n ${other} --role=watcher --group=system:serviceaccounts:${ns}
expect: {fails: [question/nothing-else]}
