# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pending-detective
# Gives backup a toleration, uses a debug pod, and writes ledger with other labels, two replicas and an affinity.
steps:
  - {task: server, kubectl: uncordon worker4}
  - task: taint
    kubectl: >-
      patch pod backup --type=json -p '[{"op": "add", "path": "/spec/tolerations/-", "value": {"key": "maintenance", "operator": "Exists"}}]'
  - {task: rest, kubectl: run debug --image=nginx:1.27}
  - kubectl: delete pod debug
  - kubectl: label pod shop case=open
  - kubectl: label node worker2 disk=ssd --overwrite
  - create:
      manifest:
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: large}
        spec: {capacity: {storage: 5Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /srv}}
  - patch: {kind: Pod, name: newsletter, patch: {spec: {schedulingGates: null}}}
  - {task: your-turn, kubectl: "-n finance delete deployments,pods --all"}
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: ledger, namespace: finance}
        spec:
          replicas: 2
          selector: {matchLabels: {app: books}}
          template:
            metadata: {labels: {app: books}}
            spec:
              containers: [{name: ledger, image: "nginx:1.27"}]
              tolerations: [{key: dedicated, operator: Exists}]
              affinity:
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms: [{matchExpressions: [{key: team, operator: In, values: [finance]}]}]
