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
    explanation:
      en: "Taint the node with `team=${team}:NoSchedule`, and give the pods a matching toleration. A toleration only allows the node, so the pods can still go elsewhere. They also need a node selector or a required node affinity, for example for the label `kubernetes.io/hostname`."
      ko: "노드에 `team=${team}:NoSchedule` 테인트를 추가하고 Pod에 맞는 톨러레이션을 줍니다. 톨러레이션은 그 노드를 허용할 뿐이어서 Pod가 다른 노드로 갈 수도 있습니다. `kubernetes.io/hostname` 같은 레이블에 대한 노드 셀렉터나 필수 노드 어피니티도 필요합니다."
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
