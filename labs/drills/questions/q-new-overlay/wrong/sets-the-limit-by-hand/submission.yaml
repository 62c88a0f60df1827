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
          cat > kustomization.yaml <<EOF
          resources: [../../base]
          namespace: ${ns}
          namePrefix: ${prefix}-
          replicas: [{name: ${app}, count: ${replicas}}]
          images: [{name: nginx, newTag: "1.27"}]
          EOF
          kubectl apply -k .
  - kubectl: set resources deployment ${prefix}-${app} -n ${ns} --limits=memory=${memory}Mi
expect: {fails: [question/overlay]}
