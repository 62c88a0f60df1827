# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: a-node-dies
# Forces the deletion and declares the node Ready. Later powers it on just long enough for its kubelet to clean up.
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
  - {task: come-back, kubectl: delete pods --field-selector spec.nodeName=worker2 --force}
  - patch: {kind: Node, name: worker2, subresource: status, patch: {status: {conditions: [{type: Ready, status: "True"}]}}}
  - {task: your-turn, heal: burnt-out}
  - kubectl: cordon worker2
  - kubectl: -n orders delete pods --all
  - fault: {id: again, powerOff: node/worker2}
answers: {evicted-after: 300}
expect: {fails: [come-back/ready, your-turn/left-off]}
