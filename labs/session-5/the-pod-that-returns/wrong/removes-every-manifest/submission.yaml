# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-pod-that-returns
# Mounts a directory without the manifests, and later stops receipts together with the coupon.
steps:
  - task: stop
    create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: helper}
        spec:
          nodeName: worker1
          containers: [{name: helper, image: busybox, command: [sleep, infinity], volumeMounts: [{name: tmp, mountPath: /host}]}]
          volumes: [{name: tmp, hostPath: {path: /tmp}}]
  - task: your-turn
    node: {name: worker2, command: ["rm -f /etc/kubernetes/manifests/* ${folder}/*; systemctl start kubelet"]}
expect: {fails: [delete/deleted, delete/restarted, delete/file, stop/with-a-pod, your-turn/ended]}
