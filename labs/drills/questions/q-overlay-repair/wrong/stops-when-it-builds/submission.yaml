# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-overlay-repair
steps:
  - node:
      name: controlplane
      command:
        - |
          cd /root/${app}/overlays/live
          sed -i 's#- \.\./base#- ../../base#' kustomization.yaml
          sed -i 's/${app}-live/${app}/' replicas.yaml
          kubectl apply -k .
expect: {fails: [question/configured, question/overlay]}
