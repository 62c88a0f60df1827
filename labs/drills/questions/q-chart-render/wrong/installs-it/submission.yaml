# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-chart-render
steps:
  - node:
      name: controlplane
      command:
        - |
          helm install ${release} /root/charts/crontabs-1.0.0.tgz -n ${ns}
          helm get manifest ${release} -n ${ns} > /root/first-cluster.yaml
expect: {fails: [question/uninstalled]}
