# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-box-outage
# Leaves worker2 as it is, and lets the shop run on a disk that is too slow for it.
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
  - patch: {kind: ResourceQuota, namespace: store, name: savings, patch: {spec: {hard: {pods: "10"}}}}
  - patch: {kind: Deployment, namespace: store, name: shop, patch: {spec: {template: {spec: {nodeSelector: null}}}}}
answers: {causes: "coredns,kube-scheduler,savings,shop"}
expect: {fails: [repair/cause-4, repair/limits, your-turn/running]}
