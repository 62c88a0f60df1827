# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pending-detective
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
    patch:
      kind: Deployment
      namespace: finance
      name: ledger
      patch: {spec: {template: {spec: {tolerations: [{key: dedicated, value: finance, effect: NoSchedule}]}}}}
  - only: {second: selector}
    patch:
      kind: Deployment
      namespace: finance
      name: ledger
      patch: {spec: {template: {spec: {nodeSelector: {kubernetes.io/os: linux}}}}}
  - only: {second: unit}
    kubectl: -n finance set resources deployment ledger --requests=cpu=250m
  - only: {second: port}
    kubectl: -n finance delete pod leftover-demo
answers: {}
equivalent:
  - mutants: [decoy.rest]
    because:
      en: A pod cannot be changed, so every repair replaces it with one of the same name.
      ko: Pod는 고칠 수 없으므로, 어떻게 복구하든 같은 이름의 Pod로 바꾸게 됩니다.
