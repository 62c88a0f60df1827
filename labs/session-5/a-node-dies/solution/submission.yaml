# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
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
  - task: your-turn
    only: {cause: stateful, deadline: 120}
    kubectl: >-
      -n orders patch statefulset queue -p '{"spec": {"template": {"spec": {"tolerations":
      [{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 75}]}}}}'
  - task: your-turn
    only: {cause: [pinned, tolerant], deadline: 120}
    kubectl: >-
      -n orders patch deployment queue -p '{"spec": {"template": {"spec": {"tolerations":
      [{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 75}]}}}}'
  - task: your-turn
    only: {cause: stateful, deadline: 180}
    kubectl: >-
      -n orders patch statefulset queue -p '{"spec": {"template": {"spec": {"tolerations":
      [{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 135}]}}}}'
  - task: your-turn
    only: {cause: [pinned, tolerant], deadline: 180}
    kubectl: >-
      -n orders patch deployment queue -p '{"spec": {"template": {"spec": {"tolerations":
      [{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 135}]}}}}'
  - task: your-turn
    only: {cause: pinned}
    patch:
      kind: Deployment
      namespace: orders
      name: queue
      patch: {spec: {template: {spec: {nodeSelector: null}}}}
  - task: your-turn
    only: {cause: stateful}
    kubectl: -n orders delete pod queue-0 --force
answers: {evicted-after: 300}
