# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: base-and-overlays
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
          replicas: [{name: menu, count: 2}]
          configMapGenerator: [{name: settings, behavior: merge, literals: [SPECIAL=espresso]}]
          END
          kubectl apply -k cafe/airport
equivalent:
  - mutants: [rebuild.staging, rebuild.generate]
    because:
      en: The cluster cannot tell where an object came from. The trials of the following tasks build the same files.
      ko: 클러스터는 오브젝트가 어디서 왔는지 알 수 없습니다. 같은 파일을 뒤따르는 과제의 검사가 빌드해 봅니다.
