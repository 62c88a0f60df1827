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
          cat > kustomization.yaml <<EOF
          namespace: ${ns}
          resources: [../../base]
          replicas: [{name: ${app}, count: 2}]
          patches:
          - patch: |
              apiVersion: apps/v1
              kind: Deployment
              metadata: {name: ${app}}
              spec: {template: {spec: {containers: [{name: web, image: "nginx:1.27", env: [{name: REGION, value: ${region}}]}]}}}
          EOF
          kubectl apply -k .
