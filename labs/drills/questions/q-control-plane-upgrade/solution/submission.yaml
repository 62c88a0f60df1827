# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-control-plane-upgrade
steps:
  - node:
      name: controlplane
      command:
        - |
          set -e
          sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list
          apt-get update
          apt-mark unhold kubeadm kubelet
          apt-get install -y kubeadm=1.36.${patch}-1.1
          kubeadm upgrade apply -y v1.36.${patch}
  - kubectl: drain controlplane --ignore-daemonsets --timeout=120s
  - node:
      name: controlplane
      command:
        - |
          apt-get install -y kubelet=1.36.${patch}-1.1
          apt-mark hold kubeadm kubelet
          systemctl daemon-reload
          systemctl restart kubelet
  - kubectl: uncordon controlplane
equivalent:
  - mutants: [without-step-2]
    because:
      en: The question does not ask for a drain.
      ko: 문제에서 드레인을 요구하지 않습니다.
