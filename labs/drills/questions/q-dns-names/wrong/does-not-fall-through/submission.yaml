# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-dns-names
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl get configmap coredns -n kube-system -o yaml |
            sed 's/^        ready$/&\n        hosts {\n           192.0.2.${address} ${host}.corp.example\n        }/' |
            kubectl replace -f -
  - kubectl: rollout restart deployment/coredns -n kube-system
  - kubectl: rollout status deployment/coredns -n kube-system
  - wait: 10s
expect: {fails: [question/alias, question/services]}
