# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-pod-that-returns
# Points the kubelet to a directory that has only the manifest of receipts.
steps:
  - {task: delete, delete: {kind: Pod, name: sale-worker1}}
  - node: {name: worker1, command: ['crictl stop $(crictl ps | grep shop | cut -d" " -f1)']}
  - wait: 5s
  # The pod that `kubectl debug node/worker1` creates.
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
              command: [rm, /host/etc/kubernetes/manifests/half-price.yaml]
              volumeMounts: [{name: host-root, mountPath: /host}]
          volumes: [{name: host-root, hostPath: {path: /}}]
  - task: your-turn
    node:
      name: worker2
      command:
        - |
          mkdir /etc/pods
          cp /etc/kubernetes/manifests/receipts.yaml /etc/pods/
          sed -i 's#^staticPodPath:.*#staticPodPath: /etc/pods#' /var/lib/kubelet/config.yaml
          systemctl restart kubelet
answers:
  starts: {cel: "sale.status.containerStatuses[0].restartCount + 1", objects: {sale: {kind: Pod, name: sale-worker1}}}
  file: half-price.yaml
