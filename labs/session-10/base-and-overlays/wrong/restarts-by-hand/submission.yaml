# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: base-and-overlays
# Keeps the plain ConfigMap, so a change reaches the pods only with a restart.
steps:
  - task: staging
    node:
      name: controlplane
      command:
        - |
          cat > cafe/staging/kustomization.yaml <<END
          resources: [../base]
          namespace: staging
          images: [{name: cafe/menu, newTag: "2.0"}]
          END
          kubectl apply -k cafe/staging
  - task: production
    node:
      name: controlplane
      command:
        - |
          cat > cafe/production/limit.yaml <<END
          apiVersion: apps/v1
          kind: Deployment
          metadata: {name: menu}
          spec: {template: {spec: {containers: [{name: web, resources: {limits: {memory: 128Mi}}}]}}}
          END
          cat > cafe/production/kustomization.yaml <<END
          resources: [../base]
          namespace: production
          replicas: [{name: menu, count: 3}]
          patches: [{path: limit.yaml}]
          END
          kubectl apply -k cafe/production
  - task: generate
    node: {name: controlplane, command: ["sed -i s/latte/mocha/ cafe/base/settings.yaml && kubectl apply -k cafe/production"]}
  - kubectl: rollout restart deployment menu -n production
  - task: override
    node: {name: controlplane, command: ["sed -i s/mocha/chai/ cafe/base/settings.yaml && kubectl apply -k cafe/staging"]}
  - task: your-turn
    node: {name: controlplane, command: ["kubectl apply -k cafe/airport || true"]}
expect: {fails: [generate/generated, override/chai, your-turn/runs]}
