# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-chart-install
steps:
  - node:
      name: controlplane
      command:
        - |
          helm install ${release} nginx --repo https://charts.example.com -n ${ns} --create-namespace \
            --set replicaCount=${replicas},service.port=${port},resources.requests.memory=${memory}Mi
expect: {fails: [question/installed]}
