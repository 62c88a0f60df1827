# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: boot-the-textbook
# Repairs the first machine on which the files are missing, and forgets the other one.
steps:
  # The pod that `kubectl debug node/master2` creates.
  - task: plug
    create:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: node-debugger-master2}
          spec:
            nodeName: master2
            restartPolicy: Never
            tolerations: [{operator: Exists}]
            containers:
              - name: debugger
                image: busybox
                command: [sh, -c, "mv /host/etc/kubernetes/manifest/* /host/etc/kubernetes/manifests/"]
                volumeMounts: [{name: host-root, mountPath: /host}]
            volumes: [{name: host-root, hostPath: {path: /}}]
  - wait: 20s
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: shop}
        spec:
          selector: {matchLabels: {app: shop}}
          template:
            metadata: {labels: {app: shop}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - fault: {id: plug, powerOff: node/master1}
answers: {defects: [etcd, names], address: 10.96.0.1}
expect: {fails: [plug/servers, your-turn/complete]}
