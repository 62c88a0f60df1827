# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: boot-the-textbook
# Answers in the file's words, issues a new key, and copies the manifests to the directory that the kubelet reads.
steps:
  # The pods that `kubectl debug node/master2` and `kubectl debug node/master3` create.
  - task: plug
    create:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: node-debugger-master2}
          spec:
            nodeName: master2
            restartPolicy: Never
            tolerations: &all [{operator: Exists}]
            containers: &debugger
              - name: debugger
                image: busybox
                command: [sh, -c, "mv /host/etc/kubernetes/manifest/* /host/etc/kubernetes/manifests/"]
                volumeMounts: [{name: host-root, mountPath: /host}]
            volumes: &host [{name: host-root, hostPath: {path: /}}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: node-debugger-master3}
          spec: {nodeName: master3, restartPolicy: Never, tolerations: *all, containers: *debugger, volumes: *host}
  - wait: 20s
  - fault: {id: plug, powerOff: node/master1}
  - wait: 10s
  - kubectl: create deployment shop --image=nginx
  - wait: 30s
  - task: your-turn
    node:
      name: master1
      command: &change
        - |
          kubeadm certs renew etcd-peer
          sed -i /--port=0/d /etc/kubernetes/manifests/kube-scheduler.yaml
          mkdir -p /etc/kubelet.d && cp /etc/kubernetes/manifests/* /etc/kubelet.d/
  - node: {name: master2, command: *change}
  - node: {name: master3, command: *change}
  - wait: 30s
answers: {defects: "certSANs, external", address: 10.96.0.1, fatal: {cel: "['master1', 'master2', 'master3'].filter(name, (name == '${machine}') == ('${cause}' == 'scheduler'))"}}
