# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: spread-the-replicas
# Writes rules that admit any disk, count other pods, or look into other namespaces.
steps:
  - task: apart
    patch:
      kind: Deployment
      name: cache
      patch:
        spec:
          template:
            spec:
              affinity:
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: Exists}]}]}
                podAntiAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: cache}}}
  - task: your-turn
    patch:
      kind: Deployment
      namespace: pay
      name: checkout
      patch:
        spec:
          # Otherwise, two new pods would share a node in some variants.
          paused: true
          template:
            spec:
              topologySpreadConstraints:
                - {topologyKey: topology.kubernetes.io/zone, nodeTaintsPolicy: Honor, labelSelector: {matchLabels: {app: null, team: pay}}}
              affinity:
                podAntiAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: checkout}}, namespaceSelector: {matchLabels: {team: pay}}}
expect: {fails: [zones/even, your-turn/spread]}
