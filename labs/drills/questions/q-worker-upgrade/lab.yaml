# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-worker-upgrade}
title: {en: Upgrade a worker, ko: 워커 노드 업그레이드하기}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane, version: v1.35.4}
  nodes: {count: 2, names: [node01, node02]}
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
variants:
  ns: {choice: [mill, foundry, quarry, refinery]}
  app: {choice: [shifts, permits, gauges, stock]}
  node: {choice: [node01, node02]}
  patch: {integer: [1, 2]}
setup:
  - node:
      name: controlplane
      command:
        - |
          set -e
          sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list
          apt-get update
          apt-get install -y --allow-change-held-packages kubeadm=1.36.${patch}-1.1 kubelet=1.36.${patch}-1.1
          kubeadm upgrade apply -y v1.36.${patch}
          systemctl restart kubelet
  - wait: 20s
  - kubectl: create namespace ${ns}
  - kubectl: cordon -l kubernetes.io/hostname!=${node}
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27 --replicas=2
  - kubectl: rollout status deployment/${app} -n ${ns}
  - kubectl: uncordon controlplane node01 node02
tasks:
  - id: question
    title: {en: Upgrade a worker, ko: 워커 노드 업그레이드하기}
    checks:
      - id: upgraded
        title: {en: "Only this worker runs the new kubelet, and it is in service", ko: 이 워커 노드만 새 kubelet을 실행하며 정상 운영 중이다}
        points: 3
        all:
          - has:
              of: node/${node}
              fields: {spec: {unschedulable: false}, status: {nodeInfo: {kubeletVersion: "v1.36.${patch}"}, conditions: [{type: Ready, status: "True"}]}}
          - has: {of: nodes, fields: {status: &old {nodeInfo: {kubeletVersion: v1.35.4}}}, count: 1}
      - id: drained
        title: {en: It was drained while the old kubelet ran, ko: 이전 kubelet이 실행 중일 때 노드를 드레인했다}
        points: 2
        sometime: task
        all:
          - has: {of: "node/${node}", fields: {spec: {unschedulable: true}, status: *old}}
          - pods: {of: "deployment/${app} -n ${ns}", on: "${node}", count: 0}
      - id: packages
        title: {en: Both packages have the control plane's version, ko: 두 패키지가 컨트롤 플레인과 같은 버전이다}
        points: 1
        exec: {in: "node/${node}", command: "apt-cache policy kubeadm kubelet | grep -c 'Installed: 1.36.${patch}'", output: {equals: "2"}}
