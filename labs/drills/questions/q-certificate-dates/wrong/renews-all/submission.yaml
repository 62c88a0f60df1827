# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-certificate-dates
steps:
  - node: {name: controlplane, command: [kubeadm certs renew all]}
answers: {certificate: "${certificate}", days: "${days}"}
expect: {fails: [question/only]}
