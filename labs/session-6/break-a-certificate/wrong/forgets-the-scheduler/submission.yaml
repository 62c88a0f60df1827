# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: break-a-certificate
# Stops when kubectl works again. The new pod stays Pending.
steps:
  - {task: expire, fastForward: 366d}
  - {task: renew, node: {name: master, command: [kubeadm certs renew all]}}
  - node: {name: master, command: ["crictl stop $(crictl ps -q --name 'etcd|apiserver|controller')"]}
  - fastForward: 1m
  - scale: {kind: Deployment, name: shop, replicas: 2}
answers: {server: apiserver, scheduler: scheduler.conf}
expect: {fails: [renew/running, your-turn/running]}
