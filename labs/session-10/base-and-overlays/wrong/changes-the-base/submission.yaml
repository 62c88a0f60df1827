# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: base-and-overlays
# Puts the differences into the base, from where they reach the other environments.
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
          sed -i 's/replicas: 1/replicas: 3/' cafe/base/deployment.yaml
          cat > cafe/production/limit.yaml <<END
          apiVersion: apps/v1
          kind: Deployment
          metadata: {name: menu}
          spec: {template: {spec: {containers: [{name: web, resources: {limits: {memory: 128Mi}}}]}}}
          END
          cat > cafe/production/kustomization.yaml <<END
          resources: [../base]
          namespace: production
          patches: [{path: limit.yaml}]
          END
          kubectl apply -k cafe/production
  - task: generate
    node:
      name: controlplane
      command:
        - |
          cat > cafe/base/kustomization.yaml <<END
          resources: [deployment.yaml]
          configMapGenerator: [{name: settings, literals: [SPECIAL=mocha]}]
          END
          kubectl apply -k cafe/staging && kubectl apply -k cafe/production
  - task: override
    node: {name: controlplane, command: ["sed -i s/mocha/chai/ cafe/base/kustomization.yaml && kubectl apply -k cafe/staging"]}
  - task: your-turn
    node:
      name: controlplane
      command:
        - |
          cat > cafe/airport/kustomization.yaml <<END
          resources: [../base]
          namespace: airport
          images: [{name: cafe/menu, newTag: "2.0"}]
          replicas: [{name: menu, count: 2}]
          configMapGenerator: [{name: settings, behavior: merge, literals: [SPECIAL=espresso]}]
          END
          kubectl apply -k cafe/airport
expect: {fails: [production/files, override/files, your-turn/files]}
