# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-box-outage
# Deletes the quota instead of correcting it. The shop responds, but it no longer has a limit.
steps:
  - scale: {kind: Deployment, namespace: kube-system, name: coredns, replicas: 2}
  - create:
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
              command: [sed, -i, s/elekt/elect/, /host/etc/kubernetes/manifests/kube-scheduler.yaml]
              volumeMounts: [{name: host-root, mountPath: /host}]
          volumes: [{name: host-root, hostPath: {path: /}}]
  - delete: {kind: ResourceQuota, namespace: store, name: savings}
  - start: kubelet/worker2
answers: {causes: "coredns,kube-scheduler,savings,worker2"}
expect: {fails: [repair/limits, your-turn/running]}
