# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: a-node-dies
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
answers: {evicted-after: 300}
equivalent:
  - mutants: [status.power-off]
    because:
      en: NotReady is only a status. The next task requires a node that stays down.
      ko: NotReady는 status일 뿐입니다. 다음 과제에서는 노드가 계속 꺼져 있어야 합니다.
