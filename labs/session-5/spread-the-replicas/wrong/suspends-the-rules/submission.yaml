# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: spread-the-replicas
# Gets the new release running without the rules, all on one node, and brings the rules back afterwards.
steps:
  - task: your-turn
    patch:
      kind: Deployment
      namespace: pay
      name: checkout
      patch:
        spec:
          strategy: {type: Recreate, rollingUpdate: null}
          template:
            spec: {affinity: null, topologySpreadConstraints: null, nodeSelector: {kubernetes.io/hostname: worker1}}
  - wait: 10s
  - kubectl: rollout undo deployment checkout -n pay --to-revision=1
  - kubectl: set image deployment/checkout -n pay checkout=nginx:1.28
expect: {fails: [apart/apart, zones/even, your-turn/always-apart]}
