# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-control-plane-upgrade}
title: {en: Upgrade the control plane, ko: 컨트롤 플레인 업그레이드하기}
minutes: 8
cluster:
  preset: standard
  controlPlane: {name: controlplane, version: v1.35.4}
  nodes: {count: 1, names: [node01]}
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
variants:
  patch: {integer: [1, 3]}
setup:
  - kubectl: wait --for=condition=Ready nodes --all
tasks:
  - id: question
    title: {en: Upgrade the control plane, ko: 컨트롤 플레인 업그레이드하기}
    checks:
      - id: components
        title: {en: The control plane and kube-proxy run the new version, ko: 컨트롤 플레인과 kube-proxy가 새 버전으로 실행된다}
        points: 3
        all:
          - pods: {of: pods -n kube-system -l component=kube-apiserver, are: Ready, image: "registry.k8s.io/kube-apiserver:v1.36.${patch}"}
          - pods: {of: pods -n kube-system -l component=kube-controller-manager, are: Ready, image: "registry.k8s.io/kube-controller-manager:v1.36.${patch}"}
          - pods: {of: pods -n kube-system -l component=kube-scheduler, are: Ready, image: "registry.k8s.io/kube-scheduler:v1.36.${patch}"}
          - runs: {of: daemonset/kube-proxy -n kube-system, image: "registry.k8s.io/kube-proxy:v1.36.${patch}"}
      - id: kubelet
        title: {en: "Only controlplane runs the new kubelet, and it is in service", ko: controlplane만 새 kubelet을 실행하며 정상 운영 중이다}
        points: 2
        all:
          - has:
              of: node/controlplane
              fields: {spec: {unschedulable: false}, status: {nodeInfo: {kubeletVersion: "v1.36.${patch}"}, conditions: [{type: Ready, status: "True"}]}}
          - has: {of: node/node01, fields: {status: {nodeInfo: {kubeletVersion: v1.35.4}}}}
      - id: packages
        title: {en: Both packages have the new version, ko: 두 패키지가 새 버전이다}
        points: 1
        exec: {in: node/controlplane, command: "apt-cache policy kubeadm kubelet | grep -c 'Installed: 1.36.${patch}'", output: {equals: "2"}}
