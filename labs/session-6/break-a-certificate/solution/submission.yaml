# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: break-a-certificate
steps:
  - {task: expire, fastForward: 366d}
  - {task: renew, node: {name: master, command: [kubeadm certs renew all]}}
  - node: {name: master, command: ["crictl stop $(crictl ps -q)"]}
  - fastForward: 1m
  - scale: {kind: Deployment, name: shop, replicas: 2}
  - task: your-turn
    only: {broken: [apiserver-etcd-client, apiserver-kubelet-client, controller-manager.conf, scheduler.conf]}   # makes lint try each
    node: {name: master, command: ["kubeadm certs renew ${broken} && crictl stop $(crictl ps -q --name kube-)"]}
  - fastForward: 30s
  - kubectl: create deployment smoke --image=nginx
  - kubectl: rollout status deployment smoke --timeout=60s
  - kubectl: logs deployment/smoke
answers: {server: apiserver, scheduler: scheduler.conf}
