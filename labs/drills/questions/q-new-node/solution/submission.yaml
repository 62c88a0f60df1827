# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-new-node
steps:
  - only: {v1: a}
    node:
      name: node02
      command:
        - |
          kubeadm reset -f
  - only: {v1: b}
    node:
      name: node02
      command:
        - |
          systemctl start containerd
  - node:
      name: node02
      command:
        - |
          ssh controlplane kubeadm token create --print-join-command | sh
  - kubectl: wait --for=create node/node02
  - kubectl: label node node02 pool=${pool}
