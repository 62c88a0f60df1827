# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-new-overlay}
title: {en: A new overlay, ko: 새 오버레이}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [staging, testing, training, demo]}
  app: {choice: [catalog, search, reviews, wishlist]}
  prefix: {choice: [blue, next, trial, beta]}
  replicas: {integer: [2, 4]}
  memory: {choice: [96, 128, 192, 256]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: controlplane
      command:
        - |
          mkdir -p /root/${app}/base /var/backups
          cd /root/${app}/base
          kubectl create deployment ${app} --image=nginx:1.25 --dry-run=client -o yaml > deployment.yaml
          kubectl create service clusterip ${app} --tcp=80:80 --dry-run=client -o yaml > service.yaml
          cat > kustomization.yaml <<EOF
          apiVersion: kustomize.config.k8s.io/v1beta1
          kind: Kustomization
          resources:
          - deployment.yaml
          - service.yaml
          EOF
          cat deployment.yaml kustomization.yaml service.yaml > /var/backups/base
tasks:
  - id: question
    title: {en: A new overlay, ko: 새 오버레이}
    checks:
      - id: base
        title: {en: The base is unchanged, ko: 베이스를 바꾸지 않았다}
        points: 0
        exec:
          in: node/controlplane
          command: cd /root/${app}/base && test "$(cat deployment.yaml kustomization.yaml service.yaml)" = "$(cat /var/backups/base)"
        says: [{en: A file of the base differs from the original., ko: 베이스의 파일이 원본과 다릅니다.}]
      - id: applied
        title: {en: "The application runs under its new names, with the new image and replicas", ko: "애플리케이션이 새 이름, 새 이미지, 새 레플리카 수로 실행된다"}
        points: 2
        after: [base]
        all:
          - &service {has: "service/${prefix}-${app} -n ${ns}"}
          - runs: {of: &deployment "deployment/${prefix}-${app} -n ${ns}", image: "nginx:1.27", pods: "${replicas}"}
      - id: limited
        title: {en: Its container has the memory limit, ko: 컨테이너에 메모리 제한이 있다}
        points: 1
        after: [base]
        runs: {of: *deployment, container: &limited {resources: {limits: {memory: "${memory}Mi"}}}}
      - id: overlay
        title: {en: The overlay builds all of this from the base, ko: 오버레이가 베이스에서 이 모두를 만들어 낸다}
        points: 3
        after: [base]
        trial:
          does:
            en: We deleted the objects, added an annotation to the base, and applied your overlay.
            ko: 오브젝트를 지우고 베이스에 어노테이션을 추가한 뒤 오버레이를 적용해 보았습니다.
          steps:
            - kubectl: delete deployments,services --all -n ${ns}
            - node:
                name: controlplane
                command:
                  - |
                    echo 'commonAnnotations: {origin: base}' >> /root/${app}/base/kustomization.yaml
                    kubectl apply -k /root/${app}/overlays/${ns}
          checks:
            - *service
            - title: {en: The Deployment comes from the base, ko: Deployment가 베이스에서 만들어진다}
              has: {of: *deployment, fields: {metadata: {annotations: {origin: base}}}}
            - title: {en: The Deployment runs as required, ko: Deployment가 요구한 대로 실행된다}
              runs: {of: *deployment, image: "nginx:1.27", pods: "${replicas}", container: *limited}
