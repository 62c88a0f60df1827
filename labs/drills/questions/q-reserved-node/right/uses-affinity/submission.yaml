# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-reserved-node
steps:
  - kubectl: label node ${node} team=${team}
  - kubectl: taint node ${node} team=${team}:NoSchedule
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27 --replicas=3
  - node:
      name: controlplane
      command:
        - |
          kubectl patch deployment ${app} -n ${ns} -p '
            spec:
              template:
                spec:
                  tolerations: [{operator: Exists}]
                  affinity:
                    nodeAffinity:
                      requiredDuringSchedulingIgnoredDuringExecution:
                        nodeSelectorTerms: [{matchExpressions: [{key: team, operator: Exists}]}]'
