# Restarts everything, deletes the shop, and applies the healthy manifests.
steps:
  - node: {name: master, command: [systemctl restart kubelet]}
  - node: {name: worker1, command: [systemctl restart kubelet]}
  - node: {name: worker2, command: [systemctl restart kubelet]}
  - node: {name: master, command: [crictl stop $(crictl ps -q)]}
  - wait: 30s
  - kubectl: uncordon worker1 worker2
  - kubectl: delete namespace shop --timeout=60s
  - kubectl: delete persistentvolume orders --timeout=10s
  - kubectl: label node worker1 pool=web --overwrite
  - apply: {file: healthy/others.yaml}
  - apply: {file: healthy/workloads.yaml}
  - kubectl: rollout restart deployment -n kube-system
  - kubectl: rollout restart deployment -n shop
  - kubectl: delete pods --all -n shop --wait=false
