# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: fact-check-the-textbook
# Finds the two answers with few candidates by trying them all.
steps:
  - {task: shell, answer: {id: stopped, value: etcd}}
  - answer: {id: stopped, value: kubectl}
  - answer: {id: stopped, value: shell}
  - {task: method, kubectl: create service clusterip shop --tcp=80}
  - {task: moved, answer: {id: changes, value: 0}}
  - answer: {id: changes, value: 1}
  - answer: {id: changes, value: 2}
answers: {key: /coreos.com/network/config, path: /registry/services/specs/default/kubernetes}
expect: {fails: [shell/stopped, moved/changes, your-turn/deployed, your-turn/build]}
