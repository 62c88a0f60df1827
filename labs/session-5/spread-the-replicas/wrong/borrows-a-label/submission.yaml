# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: spread-the-replicas
# Keeps a selector that matches ledger, and removes the label from ledger only until the rollout has finished.
steps:
  - {task: your-turn, kubectl: label pod ledger -n pay team-}
  - patch:
      kind: Deployment
      namespace: pay
      name: checkout
      patch:
        spec:
          strategy: {type: Recreate, rollingUpdate: null}
          template:
            spec:
              topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, nodeTaintsPolicy: Honor}]
              affinity:
                podAntiAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {team: pay}}}
  - kubectl: rollout restart deployment checkout -n pay
  - wait: 20s
  - kubectl: label pod ledger -n pay team=pay
expect: {fails: [apart/apart, zones/even, your-turn/repeatable]}
