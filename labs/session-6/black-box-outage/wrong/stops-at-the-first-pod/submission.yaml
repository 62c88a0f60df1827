# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-box-outage
# Repairs only the failure that `kubectl get pods` shows, and stops there.
steps:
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
  - wait: 1m
answers: {causes: kube-scheduler}
expect: {fails: [repair/running, repair/cause-1, repair/cause-3, repair/cause-4, your-turn/running]}
