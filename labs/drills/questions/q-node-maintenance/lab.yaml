# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-node-maintenance}
title: {en: Node maintenance, ko: 노드 점검}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 2, names: [node01, node02]}
variants:
  ns: {choice: [checkin, baggage, lounge, gates]}
  app: {choice: [boarding, seating, upgrades, manifest]}
  node: {choice: [node01, node02]}
  pod: {choice: [export, repair, backfill, compare]}
  number: {integer: [11, 99]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: cordon -l '!node-role.kubernetes.io/control-plane,kubernetes.io/hostname!=${node}'
  - apply:
      manifest:
        - apiVersion: apps/v1
          kind: DaemonSet
          metadata: {name: node-agent, namespace: kube-system}
          spec:
            selector: {matchLabels: {app: node-agent}}
            template: {metadata: {labels: {app: node-agent}}, spec: {containers: [{name: agent, image: "nginx:1.27"}]}}
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: "${app}", namespace: "${ns}"}
          spec:
            replicas: 3
            selector: {matchLabels: {app: "${app}"}}
            template:
              metadata: {labels: {app: "${app}"}}
              spec:
                volumes: [{name: cache, emptyDir: {}}]
                containers: [{name: main, image: "nginx:1.27", volumeMounts: [{name: cache, mountPath: /cache}]}]
  - kubectl: create poddisruptionbudget ${app} -n ${ns} --selector=app=${app} --min-available=2
  - kubectl: run ${pod}-${number} --image=nginx:1.27
  - kubectl: rollout status deployment/${app} -n ${ns}
tasks:
  - id: question
    title: {en: Node maintenance, ko: 노드 점검}
    puzzle: true
    checks:
      - id: lost
        title: {en: The pod that nothing replaces, ko: 다시 만들어지지 않는 Pod}
        points: 2
        answer: {form: {type: object, resource: pods}, equals: "'${pod}-${number}'", penalty: 1}
      - id: closed
        title: {en: The node is unschedulable, ko: 노드가 스케줄 불가 상태이다}
        points: 1
        has: {of: "node/${node}", fields: {spec: {unschedulable: true}}}
      - id: empty
        title: {en: Only the DaemonSet's pod is left on it, ko: DaemonSet의 Pod만 남아 있다}
        points: 2
        all:
          - gone: pods -A -l app!=node-agent --field-selector spec.nodeName=${node}
          - runs: {of: "deployment/${app} -n ${ns}", pods: {atLeast: 3}}
      - id: available
        title: {en: The Deployment always had two ready pods, ko: Deployment의 Pod가 항상 두 개 이상 Ready 상태였다}
        points: 1
        after: [empty]
        throughout: task
        pods: {of: "deployment/${app} -n ${ns}", are: Ready, count: {atLeast: 2}}
