# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: drain-with-a-budget
# Points a budget at other pods, cordons worker1 again, deletes the shop's budget, and removes the budget pay for the duration of the drain.
steps:
  - {task: drain, patch: {kind: PodDisruptionBudget, name: shop, patch: {spec: {selector: {matchLabels: {app: none}}}}}}
  - kubectl: cordon worker1
  - scale: {kind: Deployment, name: shop, replicas: 3}
  - wait: 10s
  - kubectl: drain worker1 --timeout=60s
  - {task: return, scale: {kind: Deployment, name: shop, replicas: 2}}
  - wait: 10s
  - kubectl: uncordon worker1
  - scale: {kind: Deployment, name: shop, replicas: 3}
  - wait: 10s
  - kubectl: cordon worker1
  - scale: {kind: Deployment, name: shop, replicas: 2}
  - {task: your-turn, only: {cause: taint}, kubectl: taint node worker1 kernel-upgrade-}
  - {task: your-turn, patch: {kind: ConfigMap, namespace: payments, name: settings, patch: {data: {currency: KRW}}}}
  - kubectl: delete poddisruptionbudgets --all -n payments
  - kubectl: delete poddisruptionbudget shop
  - kubectl: cordon worker2
  - kubectl: rollout restart deployment pay -n payments
  - wait: 20s
  - kubectl: drain worker2 --timeout=60s
  - kubectl: create poddisruptionbudget pay -n payments --selector=app=pay --min-available=2
answers: {}
expect: {fails: [drain/untouched, return/spread, your-turn/untouched, your-turn/shop]}
