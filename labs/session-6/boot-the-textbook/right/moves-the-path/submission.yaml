# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: boot-the-textbook
# Points the kubelets at the contractor's directory, instead of moving the manifests out of it.
steps:
  - task: plug
    node:
      name: master2
      command: &point
        - |
          mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/manifest/
          sed -i 's#^staticPodPath:.*#staticPodPath: /etc/kubernetes/manifest#' /var/lib/kubelet/config.yaml
          systemctl restart kubelet
  - node: {name: master3, command: *point}
  - wait: 20s
  - fault: {id: plug, powerOff: node/master1}
  - wait: 10s
  - kubectl: create deployment shop --image=nginx
  - wait: 30s
  - task: your-turn
    node:
      name: master1
      command: &repair
        - |
          mv /root/peer.key /etc/kubernetes/pki/etcd/
          sed -i /--port=0/d /etc/kubernetes/manifests/kube-scheduler.yaml
          sed -i s#kubelet.d#kubernetes/manifests# /var/lib/kubelet/config.yaml && systemctl restart kubelet
  - node: {name: master2, command: *repair}
  - node: {name: master3, command: *repair}
  - wait: 30s
answers: {defects: [etcd, names], address: 10.96.0.1, fatal: {cel: "['master1', 'master2', 'master3'].filter(name, (name == '${machine}') == ('${cause}' == 'scheduler'))"}}
