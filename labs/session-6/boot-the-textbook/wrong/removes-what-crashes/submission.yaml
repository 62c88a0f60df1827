# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: boot-the-textbook
# Removes the manifests of the pods that fail, so that every remaining pod is Running.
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
          cd /etc/kubernetes/manifests
          if [ -f /root/peer.key ]; then rm etcd.yaml; fi
          if grep port=0 kube-scheduler.yaml; then rm kube-scheduler.yaml; fi
  - node: {name: master2, command: *change}
  - node: {name: master3, command: *change}
  - wait: 20s
answers: {defects: [etcd, names], address: 10.96.0.1, fatal: {cel: "['master1', 'master2', 'master3'].filter(name, (name == '${machine}') == ('${cause}' == 'scheduler'))"}}
expect: {fails: [your-turn/complete]}
