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
          apt-get update
          apt-mark unhold kubeadm kubelet
          apt-get install -y kubeadm=1.36.${patch}-1.1
          kubeadm upgrade apply -y v1.36.${patch}
          apt-get install -y kubelet=1.36.${patch}-1.1
expect: {fails: [question/kubelet]}
