# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-new-overlay
steps:
  - node:
      name: controlplane
      command:
        - |
          mkdir -p /root/${app}/overlays/${ns}
          cd /root/${app}/overlays/${ns}
          cat > kustomization.yml <<EOF
          resources: [../../base]
          namespace: ${ns}
          namePrefix: ${prefix}-
          patches:
          - target: {kind: Deployment}
            patch: |
              - {op: replace, path: /spec/replicas, value: ${replicas}}
              - {op: replace, path: /spec/template/spec/containers/0/image, value: "nginx:1.27"}
              - {op: add, path: /spec/template/spec/containers/0/resources, value: {limits: {memory: ${memory}Mi}}}
          EOF
          kubectl kustomize . | kubectl create -f -
