# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: base-and-overlays
# Scales the Deployment with kubectl, so the overlay stays wrong.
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
    node:
      name: controlplane
      command:
        - |
          cat >> cafe/staging/kustomization.yaml <<END
          configMapGenerator: [{name: settings, behavior: merge, literals: [SPECIAL=chai]}]
          END
          kubectl apply -k cafe/staging
  - task: your-turn
    node:
      name: controlplane
      command:
        - |
          cat > cafe/airport/kustomization.yaml <<END
          resources: [../base]
          namespace: airport
          images: [{name: cafe/menu, newTag: "2.0"}]
          configMapGenerator: [{name: settings, behavior: merge, literals: [SPECIAL=espresso]}]
          END
          kubectl apply -k cafe/airport
  - kubectl: scale deployment menu -n airport --replicas=2
expect: {fails: [your-turn/files]}
