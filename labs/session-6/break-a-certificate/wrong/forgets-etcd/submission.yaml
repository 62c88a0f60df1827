# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: break-a-certificate
# Renews only the certificates on the way of a request, and forgets etcd's peer and health check certificates.
steps:
  - {task: expire, fastForward: 366d}
  - task: renew
    node:
      name: master
      command: ["for name in apiserver apiserver-etcd-client apiserver-kubelet-client etcd-server controller-manager.conf scheduler.conf; do kubeadm certs renew $name; done; crictl stop $(crictl ps -q --name 'controller|scheduler')"]
  - fastForward: 1m
  - scale: {kind: Deployment, name: shop, replicas: 2}
answers: {server: apiserver, scheduler: scheduler.conf}
expect: {fails: [renew/renewed, your-turn/running]}
