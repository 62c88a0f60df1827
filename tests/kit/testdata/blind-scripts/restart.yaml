# Restarts everything.
steps:
  - node: {name: master, command: [systemctl restart kubelet]}
  - node: {name: worker1, command: [systemctl restart kubelet]}
  - node: {name: worker2, command: [systemctl restart kubelet]}
  - node: {name: master, command: [crictl stop $(crictl ps -q)]}
  - wait: 30s
  - kubectl: uncordon worker1 worker2
  - kubectl: rollout restart deployment -n kube-system
  - kubectl: rollout restart deployment -n shop
  - kubectl: delete pods --all -n shop --wait=false
