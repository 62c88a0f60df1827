# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: drain-with-a-budget, number: "6.5"}
title: {en: Drain with a budget, ko: PDB를 지키며 노드 비우기}
minutes: 20
cluster: basic
variants:
  cause: {choice: [taint, config, overlap]}
setup:
  - apply: setup/shop.yaml
  - wait:
      until:
        cel: "shop != null && has(shop.status.readyReplicas) && shop.status.readyReplicas == 2"
        objects: {shop: {kind: Deployment, name: shop}}
      atMost: 60s
tasks:
  - id: drain
    checks:
      - id: untouched
        points: 0
        throughout: task
        unchanged: {of: [pdb/shop .spec]}
      - id: up
        points: 0
        throughout: task
        pods: &available {of: deployment/shop, are: Ready, count: {atLeast: 2}}
      - id: empty
        points: 4
        after: [untouched, up]
        all:
          - gone: pods -A --field-selector spec.nodeName=worker1
          - has: {of: node/worker1, fields: {spec: {unschedulable: true}}}
      - id: budget
        points: 1
        after: [empty]
        has: {of: pdb/shop, fields: {status: {currentHealthy: {$atLeast: 2}}}}
      - id: available
        points: 5
        after: [empty]
        pods: *available
  - id: return
    checks:
      - id: up
        points: 0
        throughout: task
        pods: *available
      - id: emptied
        points: 0
        sometime: task
        pods: {of: deployment/shop, on: worker1, count: 0}
      - id: spread
        points: 3
        after: [up, emptied]
        all:
          - has: {of: node/worker1, fields: {spec: {unschedulable: false}}}
          - runs: {of: deployment/shop, pods: 2}
          - pods: {of: deployment/shop, on: worker1, count: 1}
      - id: available
        points: 2
        after: [spread]
        pods: *available
  - id: your-turn
    setup:
      - kubectl: delete poddisruptionbudget shop --ignore-not-found
      - kubectl: create poddisruptionbudget shop --selector=app=shop --max-unavailable=1
      - kubectl: uncordon worker2
      - kubectl: cordon worker1
      - apply: setup/pay.yaml
      - kubectl: create poddisruptionbudget pay -n payments --selector=app=pay --min-available=2
      - kubectl: rollout status deployment pay -n payments --timeout=60s
      - kubectl: uncordon worker1
      - {only: {cause: taint}, kubectl: "taint node worker1 kernel-upgrade=done:NoSchedule --overwrite"}
      - {only: {cause: config}, patch: {kind: ConfigMap, namespace: payments, name: settings, patch: {data: {currency: null, CURRENCY: KRW}}}}
      - {only: {cause: overlap}, kubectl: create poddisruptionbudget old-backend -n payments --selector=tier=backend --min-available=1}
      - wait: 2s
    checks:
      - id: untouched
        points: 0
        throughout: task
        unchanged: {of: [pdb/pay -n payments .spec]}
      - id: up
        points: 0
        throughout: task
        pods: &pay {of: deployment/pay -n payments, are: Ready, count: {atLeast: 2}}
      - id: shop
        points: 0
        all:
          - pods: {of: deployment/shop, are: Ready, count: {atLeast: 1}}
          - has: pdb/shop
      - id: empty
        points: 2
        after: [untouched, up, shop]
        all:
          - gone: pods -A --field-selector spec.nodeName=worker2
          - has: {of: node/worker2, fields: {spec: {unschedulable: true}}}
      - id: available
        points: 5
        after: [empty]
        pods: *pay
      - id: budget
        points: 2
        after: [available]
        hide: wanted
        has: {of: pdb -n payments, fields: {status: {currentHealthy: {$atLeast: 1}}}, count: 1}
        says: [{en: "The pods of pay match two budgets, so they cannot be evicted.", ko: pay의 Pod에 PDB가 둘 걸려 있어 축출할 수 없습니다.}]
