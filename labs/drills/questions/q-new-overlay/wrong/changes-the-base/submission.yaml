# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-new-overlay
steps:
  - node:
      name: controlplane
      command:
        - |
          cd /root/${app}/base
          sed -i s/nginx:1.25/nginx:1.27/ deployment.yaml
          printf 'namespace: ${ns}\nnamePrefix: ${prefix}-\nreplicas: [{name: ${app}, count: ${replicas}}]\n' >> kustomization.yaml
          kubectl apply -k .
expect: {fails: [question/base]}
