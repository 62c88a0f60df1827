# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-overlay-repair
steps:
  - node:
      name: controlplane
      command:
        - |
          cd /root/${app}/base
          sed -i 's/nginx:1.25/nginx:1.27/; s/^spec:/&\n  replicas: 2/' deployment.yaml
          sed -i s/REGION=local/REGION=${region}/ kustomization.yaml
          kubectl apply -k . -n ${ns}
expect: {fails: [question/base]}
