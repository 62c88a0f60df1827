# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: boot-the-textbook
# Believes that 10.108.7.20 is outside 10.96.0.0/12, and accepts three API servers as proof without testing a failure.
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
answers: {defects: [names, services], address: 10.0.0.100}
expect: {fails: [plan/defects, plan/address, plug/created, your-turn/complete]}
