# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-new-node}
title: {en: A new node, ko: 새 노드}
minutes: 6
cluster:
  preset: basic
  controlPlane: {name: controlplane, version: v1.35.4}
  nodes: {count: 2, names: [node01, node02], unjoined: [node02], plugins: [cri]}
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
variants:
  ns: {choice: [render, encode, analytics, builds]}
  app: {choice: [frames, clips, cruncher, runner]}
  pool: {choice: [burst, spare, heavy, night]}
  v1: {choice: [a, b]}
setup:
  - kubectl: create namespace ${ns}
  - apply:
      namespace: ${ns}
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: "${app}"}
        spec:
          selector: {matchLabels: {app: "${app}"}}
          template:
            metadata: {labels: {app: "${app}"}}
            spec: {nodeSelector: {pool: "${pool}"}, containers: [{name: main, image: "nginx:1.27"}]}
  - only: {v1: a}
    node:
      name: node02
      command:
        - |
          mkdir -p /etc/kubernetes/pki
          cd /etc/kubernetes/pki
          openssl ecparam -name prime256v1 -genkey -noout -out /tmp/ca.key
          openssl req -x509 -new -key /tmp/ca.key -subj /CN=kubernetes -days 365 -out ca.crt
          rm /tmp/ca.key
  - only: {v1: b}
    node:
      name: node02
      command:
        - |
          systemctl stop containerd
tasks:
  - id: question
    title: {en: A new node, ko: 새 노드}
    puzzle: true
    mayChange: [nodes]
    checks:
      - id: joined
        title: {en: "node02 is a node of the cluster, and is ready", ko: node02가 클러스터의 노드이고 Ready 상태이다}
        points: 4
        has: {of: node/node02, fields: {status: {conditions: [{type: Ready, status: "True"}]}}}
      - id: runs
        title: {en: The Deployment runs on it, ko: Deployment가 이 노드에서 실행된다}
        points: 2
        runs: {of: "deployment/${app} -n ${ns}", on: node02}
