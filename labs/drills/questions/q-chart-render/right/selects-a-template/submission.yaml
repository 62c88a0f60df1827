# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-chart-render
steps:
  - node:
      name: controlplane
      command:
        - |
          helm pull crontabs --repo https://charts.example.com --untar
          helm template ${release} ./crontabs --namespace ${ns} --include-crds > /root/first-cluster.yaml
          helm template ${release} ./crontabs --namespace ${ns} --show-only templates/access.yaml > /root/second-cluster.yaml
