# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-new-node
steps:
  - node:
      name: controlplane
      command:
        - |
          kubeadm token create abcdef.0123456789abcdef
  - node:
      name: node02
      command:
        - |
          rm -f /etc/kubernetes/pki/ca.crt
          systemctl restart containerd
          kubeadm join controlplane:6443 --token abcdef.0123456789abcdef --discovery-token-unsafe-skip-ca-verification
  - kubectl: wait --for=create node/node02
  - kubectl: >-
      patch node node02 -p '{"metadata": {"labels": {"pool": "${pool}"}}}'
