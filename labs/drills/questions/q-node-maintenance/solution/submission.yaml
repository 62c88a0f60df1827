# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-maintenance
steps:
  - kubectl: get pods -A --field-selector spec.nodeName=${node}
  - kubectl: uncordon -l kubernetes.io/hostname!=${node}
  - kubectl: drain ${node} --ignore-daemonsets --delete-emptydir-data --force
answers: {lost: "${pod}-${number}"}
