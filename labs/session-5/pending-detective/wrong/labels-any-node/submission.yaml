# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pending-detective
# Treats a label as if it changed the hardware: gives disk=ssd to the new server, which has no SSD.
steps:
  - {task: server, patch: {kind: Node, name: worker4, patch: {spec: {unschedulable: false}}}}
  - {task: taint, patch: {kind: Node, name: worker3, patch: {spec: {taints: null}}}}
  - {task: rest, patch: {kind: Node, name: worker4, patch: {metadata: {labels: {disk: ssd}}}}}
  - create:
      manifest:
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: disk-1}
        spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /data}}
  - patch: {kind: Pod, name: newsletter, patch: {spec: {schedulingGates: null}}}
answers: {}
expect: {fails: [rest/shop, your-turn/runs]}
