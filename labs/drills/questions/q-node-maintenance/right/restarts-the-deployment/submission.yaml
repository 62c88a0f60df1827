# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-maintenance
steps:
  - kubectl: uncordon node01 node02
  - kubectl: cordon ${node}
  - kubectl: rollout restart deployment/${app} -n ${ns}
  - kubectl: delete pod ${pod}-${number}
answers: {lost: "${pod}-${number}"}
