# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pending-detective
# Removes the taint, so that any pod can use the node.
steps:
  - {task: server, patch: {kind: Node, name: worker4, patch: {spec: {unschedulable: false}}}}
  - {task: taint, patch: {kind: Node, name: worker3, patch: {spec: {taints: null}}}}
  - {task: rest, patch: {kind: Node, name: worker2, patch: {metadata: {labels: {disk: ssd}}}}}
  - create:
      manifest:
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: disk-1}
        spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /data}}
  - patch: {kind: Pod, name: newsletter, patch: {spec: {schedulingGates: null}}}
  - task: your-turn
    kubectl: taint node ${node} dedicated-
  - kubectl: -n finance delete deployment ledger
  - apply:
      manifest:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: ledger, namespace: finance}
          spec:
            strategy: {type: Recreate}
            selector: {matchLabels: {app: ledger}}
            template:
              metadata: {labels: {app: ledger}}
              spec:
                nodeSelector: {team: finance}
                containers: [{name: ledger, image: "nginx:1.27", resources: {requests: {cpu: 250m}}}]
answers: {}
expect: {fails: [your-turn/may-change]}
