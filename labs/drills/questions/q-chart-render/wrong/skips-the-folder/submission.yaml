# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-chart-render
steps:
  - node:
      name: controlplane
      command:
        - |
          helm template ${release} crontabs --repo https://charts.example.com -n ${ns} > /root/first-cluster.yaml
          helm template ${release} crontabs --repo https://charts.example.com -n ${ns} --skip-crds > /root/second-cluster.yaml
expect: {fails: [question/without]}
