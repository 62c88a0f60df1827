# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-node-health}
title: {en: A node that is not ready, ko: 준비되지 않은 노드}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 2, names: [node01, node02]}
variants:
  ns: {choice: [sensors, meters, cameras, turbines]}
  app: {choice: [ingest, sampler, poller, recorder]}
  node: {choice: [node01, node02]}
  v1: {choice: [a, b, c]}
setup:
  - kubectl: create namespace ${ns}
  - only: {v1: a}
    node:
      name: ${node}
      command:
        - |
          sed -i 's#pki/ca.crt#pki/cluster-ca.crt#' /var/lib/kubelet/config.yaml
          systemctl restart kubelet
  - only: {v1: b}
    node:
      name: ${node}
      command:
        - |
          sed -i 's#:6443#:6433#' /etc/kubernetes/kubelet.conf
          systemctl restart kubelet
  - only: {v1: c}
    node:
      name: ${node}
      command:
        - |
          echo 'KUBELET_EXTRA_ARGS=--max-pod=60' > /etc/default/kubelet
          systemctl restart kubelet
  - wait: 60s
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
            spec: {nodeSelector: {kubernetes.io/hostname: "${node}"}, containers: [{name: main, image: "nginx:1.27"}]}
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: node-agent, namespace: kube-system}
        spec:
          selector: {matchLabels: {app: node-agent}}
          template: {metadata: {labels: {app: node-agent}}, spec: {containers: [{name: agent, image: "nginx:1.27"}]}}
  - kubectl: cordon ${node}
tasks:
  - id: question
    title: {en: A node that is not ready, ko: 준비되지 않은 노드}
    puzzle: true
    mayChange: [nodes]
    checks:
      - id: ready
        title: {en: The node is ready, ko: 노드가 Ready 상태이다}
        points: 4
        all:
          - condition: {of: "node/${node}", type: Ready}
          - pods: {of: daemonset/node-agent -n kube-system, are: Ready, on: "${node}", count: 1}
      - id: runs
        title: {en: The Deployment runs on it, ko: Deployment가 이 노드에서 실행된다}
        points: 2
        runs: {of: "deployment/${app} -n ${ns}", on: "${node}"}
