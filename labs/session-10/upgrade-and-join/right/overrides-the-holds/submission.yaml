# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: upgrade-and-join
# Chooses its own token, drains first, and installs all packages at once. The new kubelet still starts last.
steps:
  - task: prepare
    node: {name: node02, command: ["systemctl start containerd"]}
  - node: {name: node02, command: ["swapoff /swap.img; sed -i '/ swap /s/^/#/' /etc/fstab"]}
  - node: {name: node02, command: ["echo net.ipv4.ip_forward=1 >> /etc/sysctl.conf; sysctl -p"]}
  - node: {name: node02, command: ["echo br_netfilter > /etc/modules; modprobe br_netfilter"]}
  - task: join
    node: {name: controlplane, command: ["kubeadm token create abcdef.0123456789abcdef"]}
  - node: {name: node02, command: ["kubeadm join controlplane:6443 --token abcdef.0123456789abcdef --discovery-token-unsafe-skip-ca-verification"]}
  - task: control-plane
    kubectl: drain controlplane --ignore-daemonsets --timeout=120s
  - node: {name: controlplane, command: ["sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list && apt update && apt install -y --allow-change-held-packages kubeadm kubelet kubectl"]}
  - node: {name: controlplane, command: ["echo y | kubeadm upgrade apply 1.36.3 && apt-mark hold kubeadm kubelet kubectl && systemctl daemon-reload && systemctl restart kubelet"]}
  - kubectl: uncordon controlplane
  - task: worker
    kubectl: drain node01 --ignore-daemonsets --timeout=120s
  - node: {name: node01, command: ["sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list && apt update && apt install -y --allow-change-held-packages kubeadm kubelet kubectl"]}
  - node: {name: node01, command: ["kubeadm upgrade node && apt-mark hold kubeadm kubelet kubectl && systemctl daemon-reload && systemctl restart kubelet"]}
  - kubectl: uncordon node01
  - task: your-turn
    kubectl: drain node02 --ignore-daemonsets --timeout=120s
  - node: {name: node02, command: ["sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list && apt update && apt install -y --allow-change-held-packages kubeadm kubelet kubectl"]}
  - node: {name: node02, command: ["kubeadm upgrade node && apt-mark hold kubeadm kubelet kubectl && systemctl daemon-reload && systemctl restart kubelet"]}
  - kubectl: uncordon node02
answers: {}
