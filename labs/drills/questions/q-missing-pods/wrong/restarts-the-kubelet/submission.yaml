# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-missing-pods
steps:
  - node:
      name: controlplane
      command:
        - |
          systemctl restart kubelet
answers: {component: "${component}"}
expect: {fails: [question/repaired]}
