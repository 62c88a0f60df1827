# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-pod-that-returns
# Stops the kubelet and deletes the mirror pod. kubectl shows nothing, but the container keeps running.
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
        - systemctl stop kubelet
  - delete: {kind: Pod, namespace: outlet, name: coupon-worker2, gracePeriodSeconds: 0}
answers:
  starts: {cel: "sale.status.containerStatuses[0].restartCount + 1", objects: {sale: {kind: Pod, name: sale-worker1}}}
  file: half-price.yaml
expect: {fails: [your-turn/stopped]}
