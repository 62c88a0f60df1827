# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-new-node
steps:
  - node:
      name: node02
      command:
        - |
          ssh controlplane kubeadm token create --print-join-command | sh || true
  - kubectl: label node node01 pool=${pool}
expect: {fails: [question/joined, question/runs]}
