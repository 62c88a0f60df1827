# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-containers
steps:
  - node:
      name: controlplane
      command:
        - |
          mv /root/kube-apiserver.yaml /etc/kubernetes/manifests/
  - wait: 40s
  - kubectl: get pod ${app} -o wide
  - kubectl: logs ${app} -c worker
answers: {node: "${node}", batch: "${batch}", tag: "nginx:1.${minor}"}
