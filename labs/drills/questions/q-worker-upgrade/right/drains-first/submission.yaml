# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-worker-upgrade
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl drain ${node} --ignore-daemonsets --timeout=120s
          scp /etc/apt/sources.list.d/kubernetes.list ${node}:/etc/apt/sources.list.d/
          ssh ${node} 'apt update && apt install -y --allow-change-held-packages kube{adm,let}=1.36.${patch}-1.1'
          ssh ${node} 'kubeadm upgrade node && systemctl restart kubelet'
          kubectl uncordon ${node}
