# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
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
          patches: [{path: limit.yaml}]
          EOF
          cat > limit.yaml <<EOF
          apiVersion: apps/v1
          kind: Deployment
          metadata: {name: ${app}}
          spec: {template: {spec: {containers: [{name: nginx, resources: {limits: {memory: ${memory}Mi}}}]}}}
          EOF
          kubectl apply -k .
