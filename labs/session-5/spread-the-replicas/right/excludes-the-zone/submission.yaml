# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: spread-the-replicas
# Uses a node selector and more replicas. Replaces all checkout pods at once, and leaves zone c out of the count with a node affinity.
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
                  requiredDuringSchedulingIgnoredDuringExecution:
                    - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: cache}}, namespaceSelector: {}}
  - task: zones
    patch:
      kind: Deployment
      name: shop
      patch:
        spec:
          replicas: 8
          template:
            spec:
              topologySpreadConstraints:
                - topologyKey: topology.kubernetes.io/zone
                  maxSkew: 1
                  whenUnsatisfiable: DoNotSchedule
                  labelSelector: {matchLabels: {app: shop}}
                  matchLabelKeys: [pod-template-hash]
  - task: your-turn
    patch:
      kind: Deployment
      namespace: pay
      name: checkout
      patch:
        spec:
          strategy: {type: Recreate, rollingUpdate: null}
          template:
            spec:
              affinity:
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: NotIn, values: [c]}]}]
                podAntiAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    - topologyKey: kubernetes.io/hostname
                      namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: pay}}
                      labelSelector: {matchExpressions: [{key: app, operator: In, values: [checkout]}]}
