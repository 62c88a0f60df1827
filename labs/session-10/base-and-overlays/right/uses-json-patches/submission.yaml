# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: base-and-overlays
# Uses a JSON patch, generates the ConfigMap from a file, and replaces it in staging.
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
          cat > cafe/production/kustomization.yaml <<END
          resources: [../base]
          namespace: production
          patches:
          - target: {kind: Deployment}
            patch: |
              - {op: replace, path: /spec/replicas, value: 3}
              - {op: add, path: /spec/template/spec/containers/0/resources, value: {limits: {memory: 128Mi}}}
          END
          kubectl kustomize cafe/production | kubectl apply -f -
  - task: generate
    node:
      name: controlplane
      command:
        - |
          echo SPECIAL=mocha > cafe/base/settings.env
          cat > cafe/base/kustomization.yaml <<END
          resources: [deployment.yaml]
          configMapGenerator: [{name: settings, envs: [settings.env]}]
          END
          kubectl apply -k cafe/staging && kubectl apply -k cafe/production
  - task: override
    node:
      name: controlplane
      command:
        - |
          cat >> cafe/staging/kustomization.yaml <<END
          configMapGenerator: [{name: settings, behavior: replace, literals: [SPECIAL=chai]}]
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
          replicas: [{name: menu, count: 2}]
          configMapGenerator: [{name: settings, behavior: merge, literals: [SPECIAL=espresso]}]
          END
          kubectl apply -k cafe/airport
