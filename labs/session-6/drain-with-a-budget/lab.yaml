# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: drain-with-a-budget, number: "6.5"}
title: {en: Drain with a budget, ko: PDB를 지키며 노드 비우기}
minutes: 20
objectives:
  - en: You can explain why kubectl drain sometimes never finishes, and how to unblock it without an outage.
    ko: kubectl drain이 왜 끝나지 않을 때가 있는지, 서비스를 끊지 않고 어떻게 풀 수 있는지 설명할 수 있습니다.
  - en: You can take a node out of service and put it back.
    ko: 노드를 서비스에서 뺐다가 다시 넣을 수 있습니다.
cluster: basic
variants:
  cause: {choice: [taint, config, overlap]}
submission:
  continues: ["11519694179765998004", "11196024546557126715"]
setup:
  - apply:
      manifest:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: shop, labels: {app: shop}}
          spec:
            replicas: 2
            selector: {matchLabels: {app: shop}}
            template:
              metadata: {labels: {app: shop}}
              spec:
                containers: [{name: shop, image: "nginx:1.27"}]
        - apiVersion: policy/v1
          kind: PodDisruptionBudget
          metadata: {name: shop}
          spec: {minAvailable: 2, selector: {matchLabels: {app: shop}}}
  - wait:
      until:
        cel: "shop != null && has(shop.status.readyReplicas) && shop.status.readyReplicas == 2"
        objects: {shop: {kind: Deployment, name: shop}}
      atMost: 60s
tasks:
  - id: drain
    title: {en: Drain worker1, ko: worker1 비우기}
    hints:
      - afterFailed: empty
        en: "According to `kubectl get poddisruptionbudgets`, how many disruptions does the budget allow? How many pods would have to be ready for it to allow one?"
        ko: "kubectl get poddisruptionbudgets를 보세요. 지금 허용되는 중단은 몇 개인가요? 하나를 허용하려면 Pod가 몇 개 준비되어 있어야 하나요?"
      - untilPassed: empty
        en: "Give the Deployment a third replica and drain again: run `kubectl scale deployment shop --replicas=3`, and then `kubectl drain worker1`."
        ko: "Deployment의 레플리카를 세 개로 늘리고 다시 드레인하세요: kubectl scale deployment shop --replicas=3 다음에 kubectl drain worker1"
      - afterFailed: untouched
        en: "The budget belongs to the team that runs the shop. Take back your change with `labkit undo`."
        ko: "이 PDB는 쇼핑몰 팀의 것입니다. 바꾼 것을 `labkit undo`로 되돌리세요."
      - afterFailed: up
        en: "For a moment, fewer than two pods were ready. This cannot be undone, so run `labkit reset --task` to try again. Add a pod before you remove one."
        ko: "준비된 Pod가 잠시 두 개보다 적었습니다. 이미 일어난 일은 되돌릴 수 없으니 `labkit reset --task`로 다시 해 보세요. Pod를 없애기 전에 먼저 하나를 늘리세요."
    checks:
      - id: untouched
        title: {en: The budget is unchanged, ko: PDB가 그대로다}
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
        title: {en: The budget still protects the shop after the drain, ko: 드레인한 뒤에도 PDB가 쇼핑몰을 보호한다}
        points: 1
        after: [empty]
        has: {of: pdb/shop, fields: {status: {currentHealthy: {$atLeast: 2}}}}
      - id: available
        points: 5
        after: [empty]
        pods: *available
  - id: return
    title: {en: Put worker1 back into service, ko: worker1을 다시 서비스에 넣기}
    hints:
      - afterFailed: spread
        en: "Running pods stay where they are. Only new pods can be scheduled to worker1, and only if it is not cordoned."
        ko: "실행 중인 Pod는 그 자리에 남습니다. worker1에는 cordon이 풀린 뒤에 만든 새 Pod만 들어갈 수 있습니다."
      - afterFailed: spread
        en: "Scale the Deployment up by one. When the new pod is ready on worker1, scale the Deployment down to 2."
        ko: "Deployment의 레플리카를 하나 늘리세요. worker1에 새 Pod가 준비되면 2개로 줄이세요."
      - afterFailed: up
        en: "For a moment, fewer than two pods were ready. This cannot be undone, so run `labkit reset --task` to try again."
        ko: "준비된 Pod가 잠시 두 개보다 적었습니다. 이미 일어난 일은 되돌릴 수 없으니 `labkit reset --task`로 다시 해 보세요."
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
        title: {en: "worker1 is back in service, and each worker runs one pod of the shop", ko: "worker1이 다시 Pod를 받고, 워커마다 쇼핑몰의 Pod가 하나씩 있다"}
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
    title: {en: "Your turn: drain worker2", ko: "직접 해 보기: worker2 비우기"}
    setup:
      - kubectl: delete poddisruptionbudget shop --ignore-not-found
      - kubectl: create poddisruptionbudget shop --selector=app=shop --max-unavailable=1
      - kubectl: uncordon worker2
      - kubectl: cordon worker1
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: payments}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: payments}, data: {currency: KRW}}
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: pay, namespace: payments}
              spec:
                replicas: 3
                selector: {matchLabels: {app: pay}}
                template:
                  metadata: {labels: {app: pay, tier: backend}}
                  spec:
                    containers:
                      - name: pay
                        image: nginx:1.27
                        env: [{name: CURRENCY, valueFrom: {configMapKeyRef: {name: settings, key: currency}}}]
      - kubectl: create poddisruptionbudget pay -n payments --selector=app=pay --min-available=2
      - kubectl: rollout status deployment pay -n payments --timeout=60s
      - kubectl: uncordon worker1
      - {only: {cause: taint}, kubectl: "taint node worker1 kernel-upgrade=done:NoSchedule --overwrite"}
      - {only: {cause: config}, patch: {kind: ConfigMap, namespace: payments, name: settings, patch: {data: {currency: null, CURRENCY: KRW}}}}
      - {only: {cause: overlap}, kubectl: create poddisruptionbudget old-backend -n payments --selector=tier=backend --min-available=1}
      - wait: 2s
    hints:
      - afterFailed: empty
        en: "Start the drain with a timeout, and read its errors. Did it evict any pod of pay? If so, what became of the replacement?"
        ko: "타임아웃을 걸고 드레인한 뒤 오류를 읽어 보세요. pay의 Pod가 하나라도 축출되었나요? 그렇다면 그 자리를 채울 Pod는 어떻게 되었나요?"
      - en: "Run `kubectl get pods,pdb -n payments`. The budget allows the next eviction only when the replacement is ready, and `kubectl describe pod` shows why it is not. If nothing was evicted, compare the budgets' selectors."
        ko: "`kubectl get pods,pdb -n payments`를 실행하세요. PDB는 새 Pod가 준비되어야 다음 축출을 허용하고, 준비되지 않는 이유는 `kubectl describe pod`에 나옵니다. 하나도 축출되지 않았다면 PDB의 셀렉터를 비교하세요."
      - en: "Depending on what you found, remove the leftover taint from worker1, put the missing key back into the ConfigMap, or delete the obsolete second budget. Then drain again."
        ko: "찾은 원인에 따라 worker1에 남은 테인트를 없애거나, ConfigMap에 빠진 키를 넣거나, 쓰지 않는 두 번째 PDB를 지우세요. 그런 다음 다시 드레인하세요."
    explanation:
      en: "ALLOWED DISRUPTIONS does not promise that a drain will finish. Each replacement has to become ready elsewhere, and no pod may match two budgets. Find out why a drain is stuck before you force it: the old pods may be the only ones that can run."
      ko: "ALLOWED DISRUPTIONS가 0이 아니어도 드레인이 끝난다는 보장은 없습니다. 새 Pod가 다른 노드에서 준비되어야 하고, 한 Pod에 PDB가 둘 걸려 있어도 안 됩니다. 멈춘 드레인을 강행하기 전에 이유부터 찾으세요. 실행할 수 있는 Pod가 기존 Pod뿐일 수도 있습니다."
    checks:
      - id: untouched
        title: {en: The budget pay is unchanged, ko: PDB pay가 그대로다}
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
        title: {en: pay is ready for the next drain, ko: pay가 다음 드레인을 막지 않는다}
        points: 2
        after: [available]
        has: {of: pdb -n payments, fields: {status: {currentHealthy: {$atLeast: 1}}}, count: 1}
        says: [{en: "The pods of pay match two budgets, so they cannot be evicted.", ko: pay의 Pod에 PDB가 둘 걸려 있어 축출할 수 없습니다.}]
