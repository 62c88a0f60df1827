# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: break-a-certificate
# Restarts everything, which often helps. Now the API server cannot connect to etcd either.
steps:
  - {task: expire, fastForward: 366d}
  - {task: renew, node: {name: master, command: ["crictl stop $(crictl ps -q)"]}}
  - fastForward: 1m
  - scale: {kind: Deployment, name: shop, replicas: 2}
answers: {server: apiserver, scheduler: scheduler.conf}
expect: {fails: [renew/renewed, your-turn/running]}
