# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: boot-the-textbook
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
    only: {cause: [etcd, kubelet], machine: master1}
    node:
      name: master1
      command: &repair
        - |
          case ${cause} in
            etcd) mv /root/peer.key /etc/kubernetes/pki/etcd/ ;;
            kubelet) sed -i s#kubelet.d#kubernetes/manifests# /var/lib/kubelet/config.yaml && systemctl restart kubelet ;;
            scheduler) sed -i /--port=0/d /etc/kubernetes/manifests/kube-scheduler.yaml ;;
          esac
  - {only: {cause: [etcd, kubelet], machine: master2}, node: {name: master2, command: *repair}}
  - {only: {cause: [etcd, kubelet], machine: master3}, node: {name: master3, command: *repair}}
  - {only: {cause: scheduler, machine: [master2, master3]}, node: {name: master1, command: *repair}}
  - {only: {cause: scheduler, machine: [master1, master3]}, node: {name: master2, command: *repair}}
  - {only: {cause: scheduler, machine: [master1, master2]}, node: {name: master3, command: *repair}}
  - wait: 30s
answers: {defects: [etcd, names], address: 10.96.0.1, fatal: {cel: "['master1', 'master2', 'master3'].filter(name, (name == '${machine}') == ('${cause}' == 'scheduler'))"}}
equivalent:
  - mutants: [step-1.create.manifest.0.spec.containers.0.image]
    because:
      en: The pods only run mv, which other images have, too.
      ko: 실행되는 프로그램은 mv이고, 다른 이미지에도 mv가 있습니다.
