# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-overlay-repair}
title: {en: An overlay that does not build, ko: 빌드되지 않는 오버레이}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [bakery, brewery, dairy, orchard]}
  app: {choice: [recipes, batches, labels, deliveries]}
  region: {choice: [seoul, dublin, oregon, sydney]}
  v1: {choice: [a, b]}
  v2: {choice: [a, b]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: controlplane
      command:
        - |
          mkdir -p /root/${app}/base /root/${app}/overlays/live /var/backups
          cd /root/${app}/base
          cat > deployment.yaml <<EOF
          apiVersion: apps/v1
          kind: Deployment
          metadata:
            name: ${app}
          spec:
            selector:
              matchLabels: {app: ${app}}
            template:
              metadata:
                labels: {app: ${app}}
              spec:
                containers:
                - name: web
                  image: nginx:1.25
                  envFrom:
                  - configMapRef: {name: settings}
          EOF
          cat > kustomization.yaml <<EOF
          resources:
          - deployment.yaml
          configMapGenerator:
          - name: settings
            literals: [REGION=local, CURRENCY=EUR]
          EOF
          cat deployment.yaml kustomization.yaml > /var/backups/base
          cd ../overlays/live
          cat > replicas.yaml <<EOF
          apiVersion: apps/v1
          kind: Deployment
          metadata:
            name: ${app}
          spec:
            replicas: 2
          EOF
          cat > kustomization.yaml <<EOF
          namespace: ${ns}
          resources:
          - ../../base
          images:
          - name: nginx
            newTag: "1.27"
          patches:
          - path: replicas.yaml
          configMapGenerator:
          - name: settings
            behavior: merge
            literals: [REGION=${region}]
          EOF
  - only: {v1: a}
    node:
      name: controlplane
      command:
        - |
          sed -i 's#\.\./\.\./base#../base#' /root/${app}/overlays/live/kustomization.yaml
  - only: {v1: b}
    node:
      name: controlplane
      command:
        - |
          sed -i 's/name: ${app}/name: ${app}-live/' /root/${app}/overlays/live/replicas.yaml
  - only: {v2: a}
    node:
      name: controlplane
      command:
        - |
          sed -i 's/name: nginx/name: web/' /root/${app}/overlays/live/kustomization.yaml
  - only: {v2: b}
    node:
      name: controlplane
      command:
        - |
          sed -i 's/behavior: merge/behavior: replace/' /root/${app}/overlays/live/kustomization.yaml
tasks:
  - id: question
    title: {en: An overlay that does not build, ko: 빌드되지 않는 오버레이}
    puzzle: true
    checks:
      - id: base
        title: {en: The base is unchanged, ko: 베이스를 바꾸지 않았다}
        points: 0
        exec:
          in: node/controlplane
          command: cd /root/${app}/base && test "$(cat deployment.yaml kustomization.yaml)" = "$(cat /var/backups/base)"
        says: [{en: A file of the base differs from the original., ko: 베이스의 파일이 원본과 다릅니다.}]
      - id: applied
        title: {en: The Deployment runs with two replicas, ko: Deployment가 레플리카 두 개로 실행된다}
        points: 2
        after: [base]
        runs: {of: &deployment "deployment/${app} -n ${ns}", pods: 2}
      - id: configured
        title: {en: It has the required image and variables, ko: 이미지와 환경 변수가 맞다}
        points: 2
        after: [base]
        runs: &configured {of: *deployment, pods: 2, image: "nginx:1.27", env: {REGION: "${region}", CURRENCY: EUR}}
      - id: overlay
        title: {en: The overlay builds this Deployment, ko: 오버레이가 이 Deployment를 만들어 낸다}
        points: 2
        after: [base]
        trial:
          does: {en: We deleted the Deployment and applied your overlay., ko: Deployment를 지우고 오버레이를 적용해 보았습니다.}
          steps:
            - kubectl: delete deployments --all -n ${ns}
            - node: {name: controlplane, command: ["kubectl apply -k /root/${app}/overlays/live"]}
          checks:
            - runs: *configured
