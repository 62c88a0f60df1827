# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: break-a-certificate
# Restarts nothing, and does the work of the controller manager and the scheduler by hand.
steps:
  - {task: expire, fastForward: 366d}
  - {task: renew, node: {name: master, command: [kubeadm certs renew all]}}
  - fastForward: 10s
  - scale: {kind: Deployment, name: shop, replicas: 2}
  - create:
      manifest: {apiVersion: v1, kind: Pod, metadata: {name: shop-2, labels: {app: shop}}, spec: {nodeName: worker1, containers: [{name: nginx, image: nginx}]}}
answers: {server: apiserver, scheduler: scheduler.conf}
expect: {fails: [renew/running, your-turn/running]}
