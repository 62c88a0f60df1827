# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-chart-render
steps:
  - node:
      name: controlplane
      command:
        - |
          helm show values /root/charts/crontabs-1.0.0.tgz
          helm template ${release} /root/charts/crontabs-1.0.0.tgz -n ${ns} > /root/first-cluster.yaml
          helm template ${release} /root/charts/crontabs-1.0.0.tgz -n ${ns} --set crds.install=false > /root/second-cluster.yaml
