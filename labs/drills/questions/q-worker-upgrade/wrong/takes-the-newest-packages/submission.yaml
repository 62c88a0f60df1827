# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-worker-upgrade
steps:
  - node:
      name: controlplane
      command:
        - |
          ssh ${node} sh <<'EOF'
          sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list
          apt-get update
          apt-get install -y --allow-change-held-packages kubeadm kubelet
          kubeadm upgrade node
          systemctl restart kubelet
          EOF
expect: {fails: [question/upgraded, question/drained, question/packages]}
