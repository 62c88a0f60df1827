# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: fact-check-the-textbook
# Guesses the two answers that have few candidates.
steps:
  - {task: shell, answer: {id: stopped, value: etcd}}
  - answer: {id: stopped, value: kubectl}
  - {task: method, kubectl: create service clusterip shop --tcp=80}
  - {task: moved, answer: {id: changes, value: 0}}
  - answer: {id: changes, value: 1}
answers: {key: /coreos.com/network/config, path: /registry/services/specs/default/kubernetes}
expect: {fails: [shell/stopped, moved/changes, your-turn/deployed, your-turn/build]}
