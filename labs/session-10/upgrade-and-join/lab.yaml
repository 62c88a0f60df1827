# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: upgrade-and-join, number: "10.4"}
title: {en: Add a node and upgrade the cluster, ko: 노드를 추가하고 클러스터 업그레이드하기}
minutes: 35
cluster:
  preset: standard
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
  controlPlane: {name: controlplane, version: v1.35.4}
  nodes: {count: 2, names: [node01, node02], unjoined: [node02], plugins: [cri]}
variants:
  cause: {choice: [repository, hold, restart]}
setup:
  - kubectl: create deployment shop --image=nginx:1.27 --replicas=2
  - kubectl: create poddisruptionbudget shop --selector=app=shop --min-available=1
  - kubectl: rollout status deployment shop
  - node: {name: node02, command: [systemctl stop containerd]}
  - node: {name: node02, command: ["rm /etc/sysctl.d/k8s.conf; sysctl -w net.ipv4.ip_forward=0"]}
  - node: {name: node02, command: ["rm /etc/modules-load.d/k8s.conf; modprobe -r br_netfilter"]}
  - node: {name: node02, command: ["echo /swap.img none swap sw 0 0 >> /etc/fstab; swapon -a"]}
tasks:
  - id: prepare
    checks:
      - id: runtime
        points: 1
        exec: {in: node/node02, command: systemctl is-active containerd, output: {equals: active}}
        says: [{en: containerd is not running., ko: containerd가 실행 중이 아닙니다.}]
      - id: swap
        points: 1
        exec: {in: node/node02, command: "swapon --show | wc -l; swapon -a; swapon --show | wc -l", output: {equals: "0\n0"}}
        says:
          - {when: "output.startsWith('0')", en: "Swap is off now, but a restart would turn it on.", ko: 지금은 스왑이 꺼져 있지만 재부팅하면 켜집니다.}
          - {en: Swap is on., ko: 스왑이 켜져 있습니다.}
      - id: forwarding
        points: 1
        exec:
          in: node/node02
          command: "sysctl -n net.ipv4.ip_forward; sysctl -qw net.ipv4.ip_forward=0; sysctl -q --system; sysctl -n net.ipv4.ip_forward"
          output: {equals: "1\n1"}
        says:
          - {when: "output.startsWith('1')", en: "Forwarding is on now, but a restart would turn it off.", ko: 지금은 포워딩이 켜져 있지만 재부팅하면 꺼집니다.}
          - {en: Forwarding is off., ko: 포워딩이 꺼져 있습니다.}
      - id: module
        points: 1
        exec:
          in: node/node02
          command: "lsmod | grep -c br_netfilter; cat /etc/modules-load.d/*.conf /etc/modules 2> /dev/null | grep -q '^ *br_netfilter *$'"
          output: {equals: "1"}
        says:
          - {when: "output == '1'", en: "The module is loaded now, but a restart would not load it.", ko: 지금은 모듈이 로드되어 있지만 재부팅하면 로드되지 않습니다.}
          - {en: The module is not loaded., ko: 모듈이 로드되어 있지 않습니다.}
  - id: join
    checks:
      - id: ready
        points: 4
        has: {of: node/node02, fields: {status: {conditions: [{type: Ready, status: "True"}]}}}
  - id: control-plane
    checks:
      - id: order
        points: 1
        sometime: task
        all:
          - pods: &api-server {of: pods -n kube-system -l component=kube-apiserver, are: Ready, image: "registry.k8s.io/kube-apiserver:v1.36.3", count: 1}
          - has: {of: node/controlplane, fields: {status: {nodeInfo: {kubeletVersion: v1.35.4}}}}
      - id: components
        points: 3
        all:
          - pods: *api-server
          - pods: {of: pods -n kube-system -l component=kube-controller-manager, are: Ready, image: "registry.k8s.io/kube-controller-manager:v1.36.3", count: 1}
          - pods: {of: pods -n kube-system -l component=kube-scheduler, are: Ready, image: "registry.k8s.io/kube-scheduler:v1.36.3", count: 1}
          - has: {of: daemonset/kube-proxy -n kube-system, fields: {spec: {template: {spec: {containers: [{name: kube-proxy, image: "registry.k8s.io/kube-proxy:v1.36.3"}]}}}}}
      - id: kubelet
        points: 2
        after: [order, components]
        has: {of: node/controlplane, fields: &upgraded {spec: {unschedulable: false}, status: {nodeInfo: {kubeletVersion: v1.36.3}}}}
  - id: worker
    checks:
      - &up
        id: up
        points: 0
        throughout: task
        pods: {of: deployment/shop, are: Ready, count: {atLeast: 1}}
      - id: drained
        points: 1
        after: [up]
        sometime: task
        all:
          - has: {of: node/node01, fields: &drained {spec: {unschedulable: true}, status: {nodeInfo: {kubeletVersion: v1.35.4}}}}
          - pods: {of: deployment/shop, on: node01, count: 0}
      - id: upgraded
        points: 3
        after: [drained]
        has: {of: node/node01, fields: *upgraded}
  - id: your-turn
    setup:
      - only: {cause: repository}
        node: {name: node02, command: ["apt-mark unhold kubeadm; apt-get update; apt-get install -y kubeadm"]}
      - only: {cause: hold}
        node:
          name: node02
          command: ["sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list; apt-mark unhold kubeadm kubectl"]
      - only: {cause: restart}
        node:
          name: node02
          command: ["sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list; apt-get update; apt-get install -y --allow-change-held-packages kubelet"]
    checks:
      - *up
      - id: drained
        points: 1
        after: [up]
        sometime: task
        all:
          - has: {of: node/node02, fields: *drained}
          - pods: {of: deployment/shop, on: node02, count: 0}
      - id: packages
        points: 2
        exec:
          in: node/node02
          command: "apt-cache policy kubeadm kubelet kubectl | grep -c 'Installed: 1.36.3'; apt-mark showhold | wc -l"
          output: {equals: "3\n3"}
      - id: upgraded
        points: 3
        after: [drained]
        has: {of: node/node02, fields: *upgraded}
