# Undoes the last rollouts, after a restart of the nodes' programs.
steps:
  - node: {name: master, command: [systemctl restart kubelet]}
  - node: {name: worker1, command: [systemctl restart kubelet]}
  - node: {name: worker2, command: [systemctl restart kubelet]}
  - node: {name: master, command: [crictl stop $(crictl ps -q)]}
  - wait: 30s
  - kubectl: uncordon worker1 worker2
  - kubectl: rollout undo daemonset/kube-proxy -n kube-system
  - kubectl: rollout undo deployment/frontend -n shop
  - kubectl: rollout undo deployment/backend -n shop
  - kubectl: rollout undo deployment/newsletter -n shop
