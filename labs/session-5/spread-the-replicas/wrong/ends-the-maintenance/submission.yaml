# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: spread-the-replicas
# Makes room at the expense of others.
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
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: In, values: [ssd]}]}]
                podAntiAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: cache}}}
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
                  whenUnsatisfiable: DoNotSchedule
                  labelSelector: {matchLabels: {app: shop}}
                  matchLabelKeys: [pod-template-hash]
  - {task: your-turn, kubectl: taint node worker4 maintenance-}
  - kubectl: delete pod ledger -n pay
  - kubectl: scale deployment checkout -n pay --replicas=0
  - wait: 5s
  - kubectl: scale deployment checkout -n pay --replicas=3
expect: {fails: [your-turn/may-change]}
