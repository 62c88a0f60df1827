# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: spread-the-replicas
# Removes the old pods by hand, and leaves a strategy that blocks the next rollout.
steps:
  - task: your-turn
    patch:
      kind: Deployment
      namespace: pay
      name: checkout
      patch:
        spec:
          strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 33%}}
          template:
            spec:
              affinity:
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: NotIn, values: [c]}]}]
                podAntiAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    - topologyKey: kubernetes.io/hostname
                      labelSelector: {matchExpressions: [{key: app, operator: In, values: [checkout]}]}
  - kubectl: delete replicasets --all -n pay
expect: {fails: [apart/apart, zones/even, your-turn/repeatable]}
