# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-chart-render}
title: {en: Render a chart, ko: 차트 렌더링하기}
minutes: 5
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [batch, backoffice, payroll, billing]}
  release: {choice: [timers, planner, routines, calendar]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: controlplane
      command:
        - |
          mkdir /root/charts
          cd /root/charts
          helm pull crontabs --repo https://charts.example.com
tasks:
  - id: question
    title: {en: Render a chart, ko: 차트 렌더링하기}
    checks:
      - id: uninstalled
        title: {en: The chart is not installed, ko: 차트가 설치되어 있지 않다}
        points: 0
        all:
          - gone: secrets -A -l owner=helm,status=deployed
          - gone: serviceaccount/${release} -n ${ns}
      - id: with
        title: {en: "The first file has all objects, with the definition", ko: 첫 번째 파일에 정의를 포함한 모든 오브젝트가 있다}
        points: 3
        after: [uninstalled]
        file:
          in: node/controlplane
          path: /root/first-cluster.yaml
          manifests:
            - fields: {kind: CustomResourceDefinition}
            - &account {fields: {kind: ServiceAccount, metadata: {name: "${release}"}}}
            - &role {fields: {kind: Role}}
            - &binding {fields: {kind: RoleBinding, subjects: [{namespace: "${ns}"}]}}
      - id: without
        title: {en: The second file has all objects but the definition, ko: 두 번째 파일에 정의를 뺀 모든 오브젝트가 있다}
        points: 3
        after: [uninstalled]
        file:
          in: node/controlplane
          path: /root/second-cluster.yaml
          manifests: [*account, *role, *binding, {fields: {kind: CustomResourceDefinition}, count: 0}]
