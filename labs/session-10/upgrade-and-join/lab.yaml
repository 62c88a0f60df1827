# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: upgrade-and-join, number: "10.4"}
title: {en: Add a node and upgrade the cluster, ko: 노드를 추가하고 클러스터 업그레이드하기}
minutes: 35
objectives:
  - en: You can prepare a Linux machine to be a node, so that it stays prepared after a restart.
    ko: Linux 머신을 노드로 쓸 수 있게, 재부팅한 뒤에도 유지되도록 준비할 수 있습니다.
  - en: You can join a machine to a cluster, and explain how the two come to trust each other.
    ko: 머신을 클러스터에 조인하고, 둘이 어떻게 서로를 신뢰하게 되는지 설명할 수 있습니다.
  - en: You can upgrade a cluster by one minor version, in the right order and without an outage.
    ko: 서비스를 끊지 않고 올바른 순서로 클러스터의 마이너 버전을 하나 올릴 수 있습니다.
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
    title: {en: Prepare the new machine, ko: 새 머신 준비하기}
    hints:
      - afterFailed: forwarding
        en: "`sysctl -w` lasts until the next boot, and a file in `/etc/sysctl.d` counts only from then on. Write the file, whose name must end in `.conf`, and run `sysctl --system`."
        ko: "`sysctl -w`는 다음 부팅까지만 유지되고, `/etc/sysctl.d`의 파일은 다음 부팅부터 적용됩니다. 이름이 `.conf`로 끝나는 파일을 쓰고 `sysctl --system`을 실행하세요."
      - afterFailed: swap
        en: "`swapoff -a` turns swap off now. Its line in `/etc/fstab` would turn it on again at the next boot."
        ko: "`swapoff -a`는 지금 스왑을 끕니다. `/etc/fstab`에 스왑 줄이 남아 있으면 다음 부팅 때 다시 켜집니다."
      - afterFailed: module
        en: "`modprobe br_netfilter` loads the module now. At a boot, the machine loads those that a `.conf` file in `/etc/modules-load.d` lists."
        ko: "`modprobe br_netfilter`는 모듈을 지금 로드합니다. 부팅할 때는 `/etc/modules-load.d`의 `.conf` 파일에 적힌 모듈을 로드합니다."
    checks:
      - id: runtime
        title: {en: containerd runs on node02, ko: node02에서 containerd가 실행 중이다}
        points: 1
        exec: {in: node/node02, command: systemctl is-active containerd, output: {equals: active}}
        says: [{en: containerd is not running., ko: containerd가 실행 중이 아닙니다.}]
      - id: swap
        title: {en: "Swap is off, also after a restart", ko: 스왑이 꺼져 있고 재부팅한 뒤에도 꺼진다}
        points: 1
        exec: {in: node/node02, command: "swapon --show | wc -l; swapon -a; swapon --show | wc -l", output: {equals: "0\n0"}}
        says:
          - {when: "output.startsWith('0')", en: "Swap is off now, but a restart would turn it on.", ko: 지금은 스왑이 꺼져 있지만 재부팅하면 켜집니다.}
          - {en: Swap is on., ko: 스왑이 켜져 있습니다.}
      - id: forwarding
        title: {en: "IP forwarding is on, also after a restart", ko: IP 포워딩이 켜져 있고 재부팅한 뒤에도 켜진다}
        points: 1
        exec:
          in: node/node02
          command: "sysctl -n net.ipv4.ip_forward; sysctl -qw net.ipv4.ip_forward=0; sysctl -q --system; sysctl -n net.ipv4.ip_forward"
          output: {equals: "1\n1"}
        says:
          - {when: "output.startsWith('1')", en: "Forwarding is on now, but a restart would turn it off.", ko: 지금은 포워딩이 켜져 있지만 재부팅하면 꺼집니다.}
          - {en: Forwarding is off., ko: 포워딩이 꺼져 있습니다.}
      - id: module
        title: {en: "br_netfilter is loaded, also after a restart", ko: br_netfilter가 로드되어 있고 재부팅한 뒤에도 로드된다}
        points: 1
        exec:
          in: node/node02
          command: "lsmod | grep -c br_netfilter; cat /etc/modules-load.d/*.conf /etc/modules 2> /dev/null | grep -q '^ *br_netfilter *$'"
          output: {equals: "1"}
        says:
          - {when: "output == '1'", en: "The module is loaded now, but a restart would not load it.", ko: 지금은 모듈이 로드되어 있지만 재부팅하면 로드되지 않습니다.}
          - {en: The module is not loaded., ko: 모듈이 로드되어 있지 않습니다.}
  - id: join
    title: {en: Join the new machine, ko: 새 머신 조인하기}
    hints:
      - afterFailed: ready
        en: "Create the token on controlplane, and run the printed command on node02. The command needs both the token and the hash."
        ko: "토큰은 controlplane에서 만들고, 출력된 명령은 node02에서 실행하세요. 명령에는 토큰과 해시가 모두 필요합니다."
      - untilPassed: ready
        en: "Each `[ERROR ...]` of kubeadm names a preparation that is missing on node02. If kubeadm waits for the kubelet, `journalctl -u kubelet` tells why that does not start."
        ko: "kubeadm의 `[ERROR ...]`는 node02에서 빠진 준비를 하나씩 알려 줍니다. kubeadm이 kubelet을 계속 기다리면 `journalctl -u kubelet`에서 시작하지 못하는 이유를 보세요."
    checks:
      - id: ready
        title: {en: node02 has joined the cluster and is ready, ko: node02가 클러스터의 노드이고 준비되어 있다}
        points: 4
        has: {of: node/node02, fields: {status: {conditions: [{type: Ready, status: "True"}]}}}
  - id: control-plane
    title: {en: Upgrade the control plane, ko: 컨트롤 플레인 업그레이드하기}
    hints:
      - afterFailed: components
        en: "kubeadm installs no version that is newer than itself. Change the repository, run `apt-get update`, release the hold, and install kubeadm first."
        ko: "kubeadm은 자기보다 새로운 버전을 설치하지 않습니다. 저장소를 바꾸고 `apt-get update`를 실행한 뒤, 고정을 풀고 kubeadm부터 설치하세요."
      - afterFailed: kubelet
        en: "A node reports the version of the kubelet that is running. Install the package, and then restart the service."
        ko: "노드는 실행 중인 kubelet의 버전을 보고합니다. 패키지를 설치한 다음 서비스를 다시 시작하세요."
      - afterFailed: order
        en: "Start the new kubelet only after `kubeadm upgrade apply`. If it runs already, start again with `labkit reset --task`."
        ko: "새 kubelet은 `kubeadm upgrade apply` 뒤에 시작하세요. 이미 실행 중이라면 `labkit reset --task`로 다시 시작하세요."
    checks:
      - id: order
        title: {en: The API server was upgraded before the kubelet, ko: API 서버를 kubelet보다 먼저 업그레이드했다}
        points: 1
        sometime: task
        all:
          - pods: &api-server {of: pods -n kube-system -l component=kube-apiserver, are: Ready, image: "registry.k8s.io/kube-apiserver:v1.36.3", count: 1}
          - has: {of: node/controlplane, fields: {status: {nodeInfo: {kubeletVersion: v1.35.4}}}}
      - id: components
        title: {en: The control plane and kube-proxy run v1.36.3, ko: 컨트롤 플레인과 kube-proxy가 v1.36.3이다}
        points: 3
        all:
          - pods: *api-server
          - pods: {of: pods -n kube-system -l component=kube-controller-manager, are: Ready, image: "registry.k8s.io/kube-controller-manager:v1.36.3", count: 1}
          - pods: {of: pods -n kube-system -l component=kube-scheduler, are: Ready, image: "registry.k8s.io/kube-scheduler:v1.36.3", count: 1}
          - has: {of: daemonset/kube-proxy -n kube-system, fields: {spec: {template: {spec: {containers: [{name: kube-proxy, image: "registry.k8s.io/kube-proxy:v1.36.3"}]}}}}}
      - id: kubelet
        title: {en: "controlplane runs the kubelet v1.36.3, and is not cordoned", ko: controlplane의 kubelet이 v1.36.3이고 cordon이 풀려 있다}
        points: 2
        after: [order, components]
        has: {of: node/controlplane, fields: &upgraded {spec: {unschedulable: false}, status: {nodeInfo: {kubeletVersion: v1.36.3}}}}
  - id: worker
    title: {en: Upgrade node01, ko: node01 업그레이드하기}
    hints:
      - &outage
        afterFailed: up
        en: "For a moment, no pod of the shop was ready. Run `labkit reset --task`, and let `kubectl drain` and the budget move the pods."
        ko: "쇼핑몰의 Pod가 잠시 하나도 준비되지 않았습니다. `labkit reset --task`를 실행하고, Pod는 `kubectl drain`과 PDB가 옮기게 하세요."
      - &undrained
        afterFailed: drained
        en: "Drain the node while it still runs the old kubelet. If the new one runs already, start again with `labkit reset --task`."
        ko: "이전 kubelet이 실행 중일 때 노드를 드레인하세요. 새 kubelet이 이미 실행 중이라면 `labkit reset --task`로 다시 시작하세요."
      - afterFailed: upgraded
        en: "Each machine has its own repository and its own holds. After the installation, restart the kubelet and uncordon the node."
        ko: "저장소와 패키지 고정은 머신마다 따로 있습니다. 설치한 뒤에는 kubelet을 다시 시작하고 노드의 cordon을 푸세요."
    checks:
      - &up
        id: up
        points: 0
        throughout: task
        pods: {of: deployment/shop, are: Ready, count: {atLeast: 1}}
      - id: drained
        title: {en: node01 was drained before its new kubelet started, ko: 새 kubelet을 시작하기 전에 node01을 드레인했다}
        points: 1
        after: [up]
        sometime: task
        all:
          - has: {of: node/node01, fields: &drained {spec: {unschedulable: true}, status: {nodeInfo: {kubeletVersion: v1.35.4}}}}
          - pods: {of: deployment/shop, on: node01, count: 0}
      - id: upgraded
        title: {en: "node01 runs the kubelet v1.36.3, and is back in service", ko: node01의 kubelet이 v1.36.3이고 다시 Pod를 받는다}
        points: 3
        after: [drained]
        has: {of: node/node01, fields: *upgraded}
  - id: your-turn
    title: {en: "Your turn: finish the upgrade", ko: "직접 해 보기: 업그레이드 끝내기"}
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
    hints:
      - *outage
      - *undrained
      - afterFailed: packages
        en: "`apt-cache policy kubeadm kubelet kubectl` shows what is installed and what is on offer, and `apt-mark showhold` what is held."
        ko: "설치된 버전과 설치할 수 있는 버전은 `apt-cache policy kubeadm kubelet kubectl`에, 고정된 패키지는 `apt-mark showhold`에 나옵니다."
      - afterFailed: upgraded
        en: "Compare `kubelet --version` on the machine with `kubectl get nodes`. The first is the file, and the second is the process."
        ko: "머신의 `kubelet --version`과 `kubectl get nodes`를 비교하세요. 앞의 것은 파일의 버전이고, 뒤의 것은 프로세스의 버전입니다."
    explanation:
      en: "A node has a version in four places: the repository, the downloaded list, the installed package and the running kubelet. Each step of an upgrade carries it to the next place, so check them in this order."
      ko: "노드의 버전은 저장소, 내려받은 목록, 설치된 패키지, 실행 중인 kubelet의 네 곳에 있습니다. 업그레이드의 각 단계는 버전을 다음 자리로 옮기므로 이 순서대로 확인하세요."
    checks:
      - *up
      - id: drained
        title: {en: node02 was drained before its new kubelet started, ko: 새 kubelet을 시작하기 전에 node02를 드레인했다}
        points: 1
        after: [up]
        sometime: task
        all:
          - has: {of: node/node02, fields: *drained}
          - pods: {of: deployment/shop, on: node02, count: 0}
      - id: packages
        title: {en: "On node02, all three packages are at 1.36.3 and on hold", ko: node02의 세 패키지가 모두 1.36.3이고 고정되어 있다}
        points: 2
        exec:
          in: node/node02
          command: "apt-cache policy kubeadm kubelet kubectl | grep -c 'Installed: 1.36.3'; apt-mark showhold | wc -l"
          output: {equals: "3\n3"}
      - id: upgraded
        title: {en: "node02 runs the kubelet v1.36.3, and is back in service", ko: node02의 kubelet이 v1.36.3이고 다시 Pod를 받는다}
        points: 3
        after: [drained]
        has: {of: node/node02, fields: *upgraded}
