# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: two-files-same-flags
# Believes that every program on a Linux machine gets its flags from a unit file.
steps:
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
              command: [sed, -i, s/--v=2/--v=3/, /host/etc/systemd/system/kube-apiserver.service]
              volumeMounts: [{name: host-root, mountPath: /host}]
          volumes: [{name: host-root, hostPath: {path: /}}]
answers: {services: 10.96.0.0/12, etcd: "https://127.0.0.1:2379", file: unit, who: price-bot}
expect: {fails: [files/file, flag/detailed, your-turn/effective]}
