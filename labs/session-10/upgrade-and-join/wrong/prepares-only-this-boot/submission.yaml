# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: upgrade-and-join
expect: {fails: [prepare/swap, prepare/forwarding, prepare/module]}
steps:
  - task: prepare
    node: {name: node02, command: ["systemctl start containerd"]}
  - node: {name: node02, command: ["swapoff -a"]}
  - node: {name: node02, command: ["sysctl -w net.ipv4.ip_forward=1"]}
  - node: {name: node02, command: ["modprobe br_netfilter"]}
  - task: join
    node: {name: node02, command: ["ssh controlplane kubeadm token create --print-join-command | sh"]}
  - task: control-plane
    node: {name: controlplane, command: ["sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list && apt-get update && apt-mark unhold kubeadm kubelet kubectl && apt-get install -y kubeadm=1.36.3-1.1"]}
  - node: {name: controlplane, command: ["kubeadm upgrade apply -y v1.36.3"]}
  - node: {name: controlplane, command: ["apt-get install -y kubelet=1.36.3-1.1 kubectl=1.36.3-1.1 && apt-mark hold kubeadm kubelet kubectl && systemctl restart kubelet"]}
  - task: worker
    node: {name: node01, command: ["sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list && apt-get update && apt-mark unhold kubeadm kubelet kubectl && apt-get install -y kubeadm=1.36.3-1.1 && kubeadm upgrade node"]}
  - kubectl: drain node01 --ignore-daemonsets --timeout=120s
  - node: {name: node01, command: ["apt-get install -y kubelet=1.36.3-1.1 kubectl=1.36.3-1.1 && apt-mark hold kubeadm kubelet kubectl && systemctl restart kubelet"]}
  - kubectl: uncordon node01
  - task: your-turn
    node: {name: node02, command: ["sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list && apt-get update && apt-mark unhold kubeadm kubelet kubectl && apt-get install -y kubeadm=1.36.3-1.1 && kubeadm upgrade node"]}
  - kubectl: drain node02 --ignore-daemonsets --timeout=120s
  - node: {name: node02, command: ["apt-get install -y kubelet=1.36.3-1.1 kubectl=1.36.3-1.1 && apt-mark hold kubeadm kubelet kubectl && systemctl restart kubelet"]}
  - kubectl: uncordon node02
answers: {}
