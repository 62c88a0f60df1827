# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: break-a-certificate
# Believes that a new file is enough. The controller manager and the scheduler keep their old certificates.
steps:
  - {task: expire, fastForward: 366d}
  - {task: renew, node: {name: master, command: [kubeadm certs renew all]}}
  - fastForward: 1m
  - scale: {kind: Deployment, name: shop, replicas: 2}
answers: {server: apiserver, scheduler: scheduler.conf}
expect: {fails: [renew/running, your-turn/running]}
