# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-overlay-repair
steps:
  - node:
      name: controlplane
      command:
        - |
          cd /root/${app}/overlays/live
          kubectl kustomize .
          sed -i 's#- \.\./base#- ../../base#; s/name: web/name: nginx/; s/behavior: replace/behavior: merge/' kustomization.yaml
          sed -i 's/${app}-live/${app}/' replicas.yaml
          kubectl apply -k .
