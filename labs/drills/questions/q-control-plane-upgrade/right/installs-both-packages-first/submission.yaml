# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-control-plane-upgrade
steps:
  - node:
      name: controlplane
      command:
        - |
          sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list
          apt update
          apt install -y --allow-change-held-packages 'kubeadm=1.36.${patch}-*' 'kubelet=1.36.${patch}-*'
          echo y | kubeadm upgrade apply 1.36.${patch}
          systemctl restart kubelet
