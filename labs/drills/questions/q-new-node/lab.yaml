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
    mayChange: [nodes]
    explanation:
      en: "On `controlplane`, `kubeadm token create --print-join-command` prints the command for `node02`. Its preflight checks name the obstacle: a file of the other cluster, which `kubeadm reset` removes, or a containerd that you must start. The Deployment's node selector then needs the label `pool=${pool}` on the new node."
      ko: "`controlplane`에서 `kubeadm token create --print-join-command`를 실행하면 `node02`에서 실행할 명령이 나옵니다. 무엇이 문제인지는 사전 검사가 알려 줍니다. 다른 클러스터의 파일이 남아 있으면 `kubeadm reset`으로 지우고, containerd가 멈춰 있으면 시작하세요. 그다음 Deployment의 노드 셀렉터에 맞게 새 노드에 `pool=${pool}` 레이블을 붙입니다."
    checks:
      - id: joined
        title: {en: "node02 is a node of the cluster, and is ready", ko: node02가 클러스터의 노드이고 Ready 상태이다}
        points: 4
        has: {of: node/node02, fields: {status: {conditions: [{type: Ready, status: "True"}]}}}
      - id: runs
        title: {en: The Deployment runs on it, ko: Deployment가 이 노드에서 실행된다}
        points: 2
        runs: {of: "deployment/${app} -n ${ns}", on: node02}
