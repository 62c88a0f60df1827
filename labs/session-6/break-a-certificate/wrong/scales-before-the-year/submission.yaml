# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: break-a-certificate
# Starts the second pod while the cluster is healthy, and restarts nothing after the renewal.
steps:
  - {task: expire, kubectl: scale deployment shop --replicas=2}
  - fastForward: 366d
  - {task: renew, node: {name: master, command: [kubeadm certs renew all]}}
answers: {server: apiserver, scheduler: scheduler.conf}
expect: {fails: [renew/running, your-turn/running]}
