# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: break-a-certificate
# Repeats the previous repair without a diagnosis, and then updates the backups of the files that were fine.
steps:
  - {task: expire, fastForward: 366d}
  - {task: renew, node: {name: master, command: [kubeadm certs renew all]}}
  - node: {name: master, command: ["crictl stop $(crictl ps -q)"]}
  - fastForward: 1m
  - scale: {kind: Deployment, name: shop, replicas: 2}
  - task: your-turn
    node: {name: master, command: ["kubeadm certs renew all && crictl stop $(crictl ps -q --name kube-)"]}
  - fastForward: 30s
  - kubectl: create deployment smoke --image=nginx
  - kubectl: rollout status deployment smoke --timeout=60s
  - kubectl: logs deployment/smoke
  - node:
      name: master
      command:
        - |
          cd /etc/kubernetes
          for file in *admin.conf controller-manager.conf scheduler.conf pki/*-client.crt pki/apiserver.crt pki/etcd/[hps]*.crt; do
            [ $(basename $file .crt) = ${broken} ] || cp $file /var/backups/certificates/
          done
answers: {server: apiserver, scheduler: scheduler.conf}
expect: {fails: [your-turn/only]}
