# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-pod-that-returns
# Tries to evict the pod with a taint, and only looks at the files. A static pod tolerates every such taint.
steps:
  - {task: delete, delete: {kind: Pod, name: sale-worker1}}
  - task: stop
    create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: node-debugger}
        spec:
          nodeName: worker1
          restartPolicy: Never
          containers:
            - name: debugger
              image: busybox
              command: [ls, /host/etc/kubernetes/manifests]
              volumeMounts: [{name: host-root, mountPath: /host}]
          volumes: [{name: host-root, hostPath: {path: /}}]
  - wait: 5s
  - patch: {kind: Node, name: worker1, patch: {spec: {taints: [{key: sale, value: over, effect: NoExecute}]}}}
answers:
  starts: 1
  file: /etc/kubernetes/manifests/half-price.yaml
expect: {fails: [delete/restarted, stop/stopped, your-turn/stopped]}
