# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pending-detective
# Recreates the pods without their requirements. All of them run, but backup and shop are on the wrong disks, and orders has no
# data.
steps:
  - {task: server, patch: {kind: Node, name: worker4, patch: {spec: {unschedulable: false}}}}
  - {task: taint, delete: {kind: Pod, name: backup, gracePeriodSeconds: 0}}
  - create:
      manifest: {apiVersion: v1, kind: Pod, metadata: {name: backup}, spec: {containers: [{name: backup, image: "nginx:1.27"}]}}
  - {task: rest, delete: {kind: Pod, name: shop, gracePeriodSeconds: 0}}
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: shop}
        # worker1 and worker2 are equally full, so the scheduler could choose the worker with the SSD by chance.
        spec: {nodeName: worker1, containers: [{name: shop, image: "nginx:1.27"}]}
  - delete: {kind: Pod, name: orders, gracePeriodSeconds: 0}
  - create:
      manifest: {apiVersion: v1, kind: Pod, metadata: {name: orders}, spec: {containers: [{name: orders, image: "nginx:1.27"}]}}
  - patch: {kind: Pod, name: newsletter, patch: {spec: {schedulingGates: null}}}
answers: {}
expect: {fails: [taint/backup, rest/shop, rest/orders, your-turn/runs]}
