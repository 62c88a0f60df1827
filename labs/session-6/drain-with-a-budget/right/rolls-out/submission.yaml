# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: drain-with-a-budget
# Replaces the pods on worker2 with rollouts, which need no evictions.
steps:
  - {task: drain, patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: true}}}}
  - scale: {kind: Deployment, name: shop, replicas: 3}
  - wait: 10s
  - delete: {kind: Pod, fieldSelector: spec.nodeName=worker1}
  - {task: return, patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: false}}}}
  - scale: {kind: Deployment, name: shop, replicas: 2}
  - wait: 10s
  - scale: {kind: Deployment, name: shop, replicas: 3}
  - wait: 10s
  - scale: {kind: Deployment, name: shop, replicas: 2}
  - {task: your-turn, only: {cause: taint}, kubectl: taint node worker1 kernel-upgrade-}
  - {task: your-turn, only: {cause: config}, patch: {kind: ConfigMap, namespace: payments, name: settings, patch: {data: {currency: KRW}}}}
  - {task: your-turn, only: {cause: overlap}, kubectl: delete poddisruptionbudget old-backend -n payments}
  - {task: your-turn, kubectl: cordon worker2}
  - kubectl: rollout restart deployment pay -n payments
  - kubectl: rollout restart deployment shop
answers: {}
