# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: a-node-dies
# Cordons the other nodes, so the evicted pod has no successor.
steps:
  - {task: power-off, fault: {id: dead, powerOff: node/worker2}}
  - fastForward: 45s
  - answer:
      id: not-ready-after
      value:
        cel: "(timestamp(node.status.conditions.filter(c, c.type == 'Ready')[0].lastTransitionTime) - timestamp(lease.spec.renewTime)).getSeconds()"
        objects:
          node: {kind: Node, name: worker2}
          lease: {kind: Lease, namespace: kube-node-lease, name: worker2}
  - {task: eviction, kubectl: cordon worker1 worker3}
  - fastForward: 300s
  - {task: come-back, heal: dead}
answers: {evicted-after: 300}
expect: {fails: [eviction/replaced, your-turn/recovered]}
