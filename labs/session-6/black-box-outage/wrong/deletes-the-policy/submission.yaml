# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-box-outage
# Takes the blog down for a moment. Opens invoices to every pod, and only blocks the DNS queries of guest.
steps:
  - scale: {kind: Deployment, namespace: kube-system, name: coredns, replicas: 2}
  # The pod that `kubectl debug node/master` creates.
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
  - start: kubelet/worker2
  - delete: {kind: Pod, labelSelector: app=blog}
  - {task: your-turn, only: {pods: account}, kubectl: create serviceaccount invoices -n billing}
  - task: your-turn
    only: {pods: scheduler}
    patch: {kind: Deployment, namespace: billing, name: invoices, patch: {spec: {template: {spec: {schedulerName: default-scheduler}}}}}
  - task: your-turn
    only: {pods: probe}
    kubectl: >-
      patch deployment invoices -n billing --type=json
      -p '[{"op": "replace", "path": "/spec/template/spec/containers/0/readinessProbe/httpGet/port", "value": 80}]'
  - kubectl: delete service invoices -n billing
  - kubectl: expose deployment invoices -n billing --port=80
  - kubectl: delete networkpolicy invoices -n billing
  - apply:
      manifest:
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: guest, namespace: billing}
        spec: {podSelector: {matchLabels: {run: guest}}, policyTypes: [Egress], egress: [{ports: [{port: 80}]}]}
answers: {causes: "coredns,kube-scheduler,savings,worker2"}
expect: {fails: [repair/online, your-turn/closed]}
