# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: a-node-dies
# Deletes the Node object. The pod garbage collector then removes its pods.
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
  # More replicas, and a restart after the node is back, cost no points.
  - {task: eviction, scale: {kind: Deployment, name: web, replicas: 4}}
  - fastForward: 300s
  - {task: come-back, heal: dead}
  - wait: 10s
  - kubectl: rollout restart deployment web
  - task: your-turn
    only: {cause: stateful, deadline: 120}
    kubectl: >-
      -n orders patch statefulset queue -p '{"spec": {"template": {"spec": {"tolerations":
      [{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 60}]}}}}'
  - task: your-turn
    only: {cause: [pinned, tolerant], deadline: 120}
    kubectl: >-
      -n orders patch deployment queue -p '{"spec": {"template": {"spec": {"tolerations":
      [{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 60}]}}}}'
  - task: your-turn
    only: {cause: stateful, deadline: 180}
    kubectl: >-
      -n orders patch statefulset queue -p '{"spec": {"template": {"spec": {"tolerations":
      [{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 120}]}}}}'
  - task: your-turn
    only: {cause: [pinned, tolerant], deadline: 180}
    kubectl: >-
      -n orders patch deployment queue -p '{"spec": {"template": {"spec": {"tolerations":
      [{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 120}]}}}}'
  - task: your-turn
    only: {cause: pinned}
    patch:
      kind: Deployment
      namespace: orders
      name: queue
      patch: {spec: {template: {spec: {nodeSelector: null}}}}
  - task: your-turn
    kubectl: delete node worker2
  - wait: 70s
answers: {evicted-after: 300}
