# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-worker-upgrade
steps:
  - node:
      name: controlplane
      command:
        - |
          ssh ${node} sh <<'EOF'
          set -e
          sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list
          apt-get update
          apt-mark unhold kubeadm kubelet
          apt-get install -y kubeadm=1.36.${patch}-1.1
          kubeadm upgrade node
          EOF
  - kubectl: drain ${node} --ignore-daemonsets --timeout=120s
  - node:
      name: controlplane
      command:
        - |
          ssh ${node} sh <<'EOF'
          apt-get install -y kubelet=1.36.${patch}-1.1
          apt-mark hold kubeadm kubelet
          systemctl daemon-reload
          systemctl restart kubelet
          EOF
  - kubectl: uncordon ${node}
