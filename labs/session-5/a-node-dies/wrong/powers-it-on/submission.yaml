# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: a-node-dies
# Heals a machine that cannot be repaired.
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
  - {task: eviction, fastForward: 300s}
  - {task: come-back, heal: dead}
  - task: your-turn
    heal: burnt-out
answers: {evicted-after: 300}
expect: {fails: [your-turn/left-off]}
