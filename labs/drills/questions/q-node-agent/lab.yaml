# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-node-agent}
title: {en: An agent on every node, ko: 모든 노드의 에이전트}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [monitoring, telemetry, inventory, security]}
  app: {choice: [collector, scanner, watcher, surveyor]}
  folder: {choice: [logs, journal, records, input]}
setup:
  - kubectl: create namespace ${ns}
tasks:
  - id: question
    title: {en: An agent on every node, ko: 모든 노드의 에이전트}
    mayChange: []
    checks:
      - id: worker
        title: {en: The DaemonSet runs on the worker, ko: DaemonSet이 워커에서 실행된다}
        points: 2
        pods: {of: "daemonset/${app} -n ${ns}", are: Ready, image: "busybox:1.36", on: node01, count: 1}
      - id: everywhere
        title: {en: It runs on both nodes, ko: 두 노드에서 모두 실행된다}
        points: 2
        runs: {of: "daemonset/${app} -n ${ns}", pods: 2, image: "busybox:1.36"}
      - id: mounted
        title: {en: "Its pods have the node's logs, read-only", ko: Pod에 노드의 로그가 읽기 전용으로 마운트되어 있다}
        points: 2
        runs:
          of: daemonset/${app} -n ${ns}
          fields: {spec: {volumes: [{hostPath: {path: {$oneOf: [/var/log, /var/log/]}}}]}}
          container: {volumeMounts: [{mountPath: {$oneOf: ["/host/${folder}", "/host/${folder}/"]}, readOnly: true}]}
