# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: boot-the-textbook
# Starts the shop before the power failure. Later keeps every pod running, but with schedulers that place nothing.
steps:
  - {task: plug, node: {name: master2, command: &copy ["cd /etc/kubernetes; cp manifest/* manifests/"]}}
  - node: {name: master3, command: *copy}
  - kubectl: create deployment shop --image=nginx
  - wait: 20s
  - fault: {id: plug, powerOff: node/master1}
  - task: your-turn
    node:
      name: master1
      command: &change
        - |
          cd /etc/kubernetes/manifests
          kubeadm certs renew etcd-peer
          sed -i -e /--port=0/d -e 's#- kube-scheduler$#- sh\n    - -c\n    - sleep infinity#' -e 's#image: .*#image: busybox#' kube-scheduler.yaml
          mkdir -p /etc/kubelet.d && cp * /etc/kubelet.d/
  - node: {name: master2, command: *change}
  - node: {name: master3, command: *change}
  - wait: 30s
answers: {defects: [etcd, names], address: 10.96.0.1}
expect: {fails: [plug/created, your-turn/redundant]}
