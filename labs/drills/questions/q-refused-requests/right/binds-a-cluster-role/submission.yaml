# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-refused-requests
steps:
  - kubectl: create clusterrole lister --verb=list --resource=${resource}
  - kubectl: create rolebinding lister -n ${other} --clusterrole=lister --user=system:serviceaccount:${ns}:${account}
