# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-reserved-node}
title: {en: A reserved node, ko: 전용 노드}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 2, names: [node01, node02]}
variants:
  ns: {choice: [research, studio, foundry, atelier]}
  app: {choice: [renderer, trainer, encoder, solver]}
  team: {choice: [vision, speech, physics, genome]}
  node: {choice: [node01, node02]}
setup:
  - kubectl: create namespace ${ns}
tasks:
  - id: question
    title: {en: A reserved node, ko: 전용 노드}
    checks:
      - id: taint
        title: {en: The node has the taint, ko: 노드에 테인트가 있다}
        points: 2
        has: {of: "node/${node}", fields: {spec: {taints: [{key: team, value: "${team}", effect: NoSchedule}]}}}
      - id: runs
        title: {en: The Deployment runs three pods, ko: Deployment가 Pod 세 개를 실행한다}
        points: 1
        runs: {of: "deployment/${app} -n ${ns}", pods: 3, image: "nginx:1.27"}
      - id: placed
        title: {en: The scheduler places all its pods on the reserved node, ko: 스케줄러가 모든 Pod를 전용 노드에 배치한다}
        points: 3
        after: [taint, runs]
        when:
          - kubectl: scale deployment ${app} -n ${ns} --replicas=8
        of: deployment/${app} -n ${ns}
        all:
          - has: {fields: {spec: {template: {spec: {nodeName: null}}}}}
          - runs: {pods: 8, on: "${node}"}
