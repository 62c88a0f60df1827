# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: two-files-same-flags
steps:
  # The pod that `kubectl debug node/master` creates.
  - task: flag
    create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: node-debugger}
        spec:
          nodeName: master
          restartPolicy: Never
          tolerations: [{operator: Exists}]
          containers:
            - name: debugger
              image: busybox
              command: [sed, -i, s/--v=2/--v=3/, /host/etc/kubernetes/manifests/kube-apiserver.yaml]
              volumeMounts: [{name: host-root, mountPath: /host}]
          volumes: [{name: host-root, hostPath: {path: /}}]
  - task: your-turn
    node: {name: master, command: ["sed -i -e /event-ttl=30m/d -e 's/--event-t.*/--event-ttl=1440m/' /etc/kubernetes/manifests/kube-apiserver.yaml"]}
  - node: {name: master, command: ["rm -f /etc/kubernetes/manifests/kube-apiserver.yaml.bak"]}
answers: {services: 10.96.0.0/12, etcd: "https://127.0.0.1:2379", file: manifest, who: review-bot}
