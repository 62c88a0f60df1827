# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: break-a-certificate
# Believes that kubectl's error is about its own certificate, and that the scheduler's error is about the server's certificate.
steps:
  - {task: expire, fastForward: 366d}
  - {task: renew, node: {name: master, command: [kubeadm certs renew all]}}
  - node: {name: master, command: ["crictl stop $(crictl ps -q)"]}
  - fastForward: 1m
  - scale: {kind: Deployment, name: shop, replicas: 2}
answers: {server: admin.conf, scheduler: apiserver}
expect: {fails: [expire/server, expire/scheduler, your-turn/running]}
