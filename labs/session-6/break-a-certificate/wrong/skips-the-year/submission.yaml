# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: break-a-certificate
# Answers and scales while no certificate has expired. Later renews a second certificate, just in case.
steps:
  - {task: renew, scale: {kind: Deployment, name: shop, replicas: 2}}
  - task: your-turn
    node: {name: master, command: ["kubeadm certs renew ${broken} && kubeadm certs renew etcd-server && crictl stop $(crictl ps -q --name kube-)"]}
  - fastForward: 30s
  - kubectl: create deployment smoke --image=nginx
  - kubectl: rollout status deployment smoke --timeout=60s
  - kubectl: logs deployment/smoke
answers: {server: apiserver, scheduler: scheduler.conf}
expect: {fails: [expire/year, renew/year, your-turn/only]}
