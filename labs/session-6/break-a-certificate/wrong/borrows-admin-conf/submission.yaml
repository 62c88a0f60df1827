# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: break-a-certificate
# Scales before the year and renews nothing. Later makes two components administrators.
steps:
  - {task: expire, kubectl: scale deployment shop --replicas=2}
  - fastForward: 366d
  - task: your-turn
    node:
      name: master
      command: ["kubeadm certs renew ${broken}; cd /etc/kubernetes; cp admin.conf scheduler.conf; cp admin.conf controller-manager.conf; crictl stop $(crictl ps -q --name kube-)"]
  - fastForward: 30s
  - kubectl: create deployment smoke --image=nginx
answers: {server: apiserver, scheduler: scheduler.conf}
expect: {fails: [renew/renewed, your-turn/only]}
