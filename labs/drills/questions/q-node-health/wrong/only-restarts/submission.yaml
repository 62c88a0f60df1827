# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-health
steps:
  - node: {name: controlplane, command: ["ssh ${node} systemctl restart kubelet"]}
  - kubectl: uncordon ${node}
expect: {fails: [question/ready, question/runs]}
