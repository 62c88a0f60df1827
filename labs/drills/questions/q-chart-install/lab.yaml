# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-chart-install}
title: {en: Install a chart, ko: 차트 설치하기}
minutes: 5
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [gallery, studio, cinema, festival]}
  release: {choice: [posters, tickets, program, preview]}
  replicas: {integer: [2, 4]}
  port: {integer: [8100, 8900]}
  memory: {choice: [48, 64, 96, 128]}
setup:
  - node:
      name: controlplane
      command:
        - |
          mkdir /root/charts
          cd /root/charts
          for version in 1.0.0 1.1.0; do helm pull nginx --repo https://charts.example.com --version $version; done
tasks:
  - id: question
    title: {en: Install a chart, ko: 차트 설치하기}
    checks:
      - id: installed
        title: {en: The release runs the required version of the chart, ko: 릴리스가 요구한 버전의 차트로 실행된다}
        points: 3
        all:
          - release: {name: "${release}", namespace: "${ns}", chart: nginx, version: 1.0.0}
          - runs: &pods pods -n ${ns} -l app.kubernetes.io/instance=${release}
      - id: pods
        title: {en: It has the required pods, ko: 요구한 대로 Pod가 실행된다}
        points: 2
        all:
          - has: {of: "deployments -n ${ns} -l app.kubernetes.io/instance=${release}", fields: {spec: {replicas: "${replicas}"}}}
          - runs: {of: *pods, container: {resources: {requests: {memory: "${memory}Mi"}}}}
          # Finding the names of the values is the task.
          - hide: facts
            release: {name: "${release}", namespace: "${ns}", values: {replicaCount: "${replicas}", resources: {requests: {memory: "${memory}Mi"}}}}
            says: &not_in_values
              - en: The values of the release do not set this, so its next upgrade would undo it.
                ko: 릴리스의 값에 이 설정이 없어서 다음 업그레이드 때 되돌아갑니다.
      - id: port
        title: {en: Its Service has the required port, ko: Service의 포트가 맞다}
        points: 1
        all:
          - has: {of: "services -n ${ns} -l app.kubernetes.io/instance=${release}", fields: {spec: {ports: [{port: "${port}"}]}}}
          - hide: facts
            release: {name: "${release}", namespace: "${ns}", values: {service: {port: "${port}"}}}
            says: *not_in_values
