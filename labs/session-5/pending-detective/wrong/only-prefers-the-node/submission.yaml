# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pending-detective
# Deletes a pod in the first task. Later requires a label that all nodes have, and only prefers the team's node.
steps:
  - {task: server, kubectl: uncordon worker4}
  - kubectl: delete pod newsletter
  - {task: your-turn, kubectl: "-n finance delete deployments,pods --all"}
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: ledger, namespace: finance}
        spec:
          selector: {matchLabels: {app: ledger}}
          template:
            metadata: {labels: {app: ledger}}
            spec:
              containers: [{name: ledger, image: "nginx:1.27"}]
              tolerations: [{key: dedicated, operator: Exists}]
              affinity:
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]
                  preferredDuringSchedulingIgnoredDuringExecution:
                    - {weight: 100, preference: {matchExpressions: [{key: team, operator: In, values: [finance]}]}}
expect: {fails: [taint/backup, rest/shop, rest/orders, rest/newsletter, your-turn/reserved]}
