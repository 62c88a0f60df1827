# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: spread-the-replicas
# Uses soft rules, and lets the pods of different releases share a node.
steps:
  - task: apart
    patch:
      kind: Deployment
      name: cache
      patch:
        spec:
          template:
            spec:
              nodeSelector: {disk: ssd}
              affinity:
                podAntiAffinity:
                  preferredDuringSchedulingIgnoredDuringExecution:
                    - {weight: 100, podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: cache}}}}
  - task: zones
    patch:
      kind: Deployment
      name: shop
      patch:
        spec:
          template:
            spec:
              topologySpreadConstraints:
                - topologyKey: topology.kubernetes.io/zone
                  maxSkew: 1
                  whenUnsatisfiable: ScheduleAnyway
                  labelSelector: {matchLabels: {app: shop}}
                  matchLabelKeys: [pod-template-hash]
  - task: your-turn
    patch:
      kind: Deployment
      namespace: pay
      name: checkout
      patch:
        spec:
          strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 1}}
          template:
            spec:
              topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, nodeTaintsPolicy: Honor}]
              affinity:
                podAntiAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: checkout}}, matchLabelKeys: [pod-template-hash]}
expect: {fails: [apart/apart, zones/even, your-turn/anti-affinity]}
