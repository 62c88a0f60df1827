# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-workload-identity
steps:
  - kubectl: create serviceaccount ${app}-agent -n ${ns}
  - kubectl: create clusterrole ${app}-cluster --verb=list --resource=${resource}
  - kubectl: create clusterrolebinding ${app} --clusterrole=${app}-cluster --user=system:serviceaccount:${ns}:${app}-agent
  - kubectl: create clusterrole ${app}-pods --verb=list --verb=watch --resource=pods
  - kubectl: create rolebinding ${app} -n ${other} --clusterrole=${app}-pods --user=system:serviceaccount:${ns}:${app}-agent
  - kubectl: >-
      patch deployment ${app} -n ${ns} -p '{"spec": {"template": {"spec": {"serviceAccount": "${app}-agent"}}}}'
