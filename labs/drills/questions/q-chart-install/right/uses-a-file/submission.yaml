# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-chart-install
steps:
  - kubectl: create namespace ${ns}
  - node:
      name: controlplane
      command:
        - |
          cat > values.yaml <<EOF
          fullnameOverride: ${release}
          replicaCount: ${replicas}
          service: {port: ${port}}
          resources: {requests: {memory: ${memory}Mi}}
          EOF
          helm repo add example https://charts.example.com
          helm upgrade --install ${release} example/nginx --version 1.0.0 -n ${ns} -f values.yaml
