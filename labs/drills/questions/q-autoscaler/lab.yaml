# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-autoscaler}
title: {en: Autoscaling, ko: 오토스케일링}
minutes: 6
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  metricsServer: {}
variants:
  ns: {choice: [bazaar, arcade, plaza, market]}
  app: {choice: [quotes, thumbnails, ratings, offers]}
  cpu: {choice: [120, 150, 180, 220]}
  most: {integer: [5, 9]}
  target: {choice: [55, 60, 65, 70, 75]}
  window: {choice: [90, 120, 150, 240]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27
  - kubectl: rollout status deployment/${app} -n ${ns}
tasks:
  - id: question
    title: {en: Autoscaling, ko: 오토스케일링}
    checks:
      - id: request
        title: {en: The running pods request the required CPU, ko: 실행 중인 Pod가 요구한 만큼 CPU를 요청한다}
        points: 1
        runs: {of: "deployment/${app} -n ${ns}", container: {resources: {requests: {cpu: "${cpu}m"}}}}
      - id: range
        title: {en: The autoscaler keeps the Deployment in the required range, ko: 오토스케일러가 Deployment를 요구한 범위로 유지한다}
        points: 2
        has:
          of: hpa/${app} -n ${ns}
          fields: {spec: {scaleTargetRef: {kind: Deployment, name: "${app}"}, minReplicas: 2, maxReplicas: "${most}"}}
      - id: target
        title: {en: It aims at the required CPU utilization, ko: 요구한 CPU 사용률을 목표로 한다}
        points: 2
        has:
          of: hpa/${app} -n ${ns}
          fields: {spec: {metrics: [{resource: {name: cpu, target: {averageUtilization: "${target}"}}}]}}
      - id: window
        title: {en: It scales down with the required stabilization window, ko: 요구한 안정화 윈도우로 스케일 다운한다}
        points: 1
        has: {of: "hpa/${app} -n ${ns}", fields: {spec: {behavior: {scaleDown: {stabilizationWindowSeconds: "${window}"}}}}}
