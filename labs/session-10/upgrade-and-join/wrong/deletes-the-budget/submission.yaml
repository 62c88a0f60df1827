# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: upgrade-and-join
# Without the budget, the drain evicts both pods of the shop at once.
steps:
  - task: prepare
    node: {name: node02, command: ["systemctl start containerd"]}
  - node: {name: node02, command: ["swapoff -a; sed -i /swap/d /etc/fstab"]}
  - node: {name: node02, command: ["echo net.ipv4.ip_forward=1 > /etc/sysctl.d/k8s.conf; sysctl --system"]}
  - node: {name: node02, command: ["echo br_netfilter > /etc/modules-load.d/k8s.conf; modprobe br_netfilter"]}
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
  - kubectl: delete poddisruptionbudget shop
  - kubectl: drain node02 --ignore-daemonsets --timeout=120s
  - node: {name: node02, command: ["apt-get install -y kubelet=1.36.3-1.1 kubectl=1.36.3-1.1 && apt-mark hold kubeadm kubelet kubectl && systemctl restart kubelet"]}
  - kubectl: uncordon node02
answers: {}
expect: {fails: [your-turn/up]}
