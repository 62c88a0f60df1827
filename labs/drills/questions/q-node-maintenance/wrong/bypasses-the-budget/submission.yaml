# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-maintenance
steps:
  - kubectl: uncordon node01 node02
  - kubectl: drain ${node} --ignore-daemonsets --delete-emptydir-data --force --disable-eviction
answers: {lost: "${pod}-${number}"}
expect: {fails: [question/available]}
