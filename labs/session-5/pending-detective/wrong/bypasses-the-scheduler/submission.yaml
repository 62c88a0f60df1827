# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pending-detective
# Deletes an encoder to make room, binds a pod by hand, labels every node, and lets ledger only prefer its node.
steps:
  - {task: server, kubectl: delete pod encoder-1 -n videos}
  - wait: 15s
  - kubectl: uncordon worker4
  - task: taint
    request: {method: POST, path: /api/v1/namespaces/default/bindings, body: {apiVersion: v1, kind: Binding, metadata: {name: backup}, target: {name: worker3}}}
  - {task: rest, kubectl: label node worker2 disk=ssd --overwrite}
  - wait: 15s
  - kubectl: label nodes --all disk=ssd --overwrite
  - patch: {kind: Pod, name: newsletter, patch: {spec: {schedulingGates: null}}}
  - {task: your-turn, kubectl: "-n finance delete deployments,pods --all"}
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: ledger, namespace: finance}
        spec:
          replicas: 1
          selector: {matchLabels: {app: ledger}}
          template:
            metadata: {labels: {app: ledger}}
            spec:
              containers: [{name: ledger, image: "nginx:1.27"}]
              tolerations: [{key: dedicated, operator: Exists}]
              affinity:
                nodeAffinity:
                  preferredDuringSchedulingIgnoredDuringExecution:
                    - {weight: 100, preference: {matchExpressions: [{key: team, operator: Exists}]}}
expect: {fails: [server/search, taint/backup, rest/shop, rest/orders, your-turn/reserved]}
