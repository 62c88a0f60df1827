# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: spread-the-replicas, number: "5.9"}
title: {en: Spread the replicas, ko: 레플리카 분산하기}
minutes: 20
objectives:
  - en: You can place pods with node affinity, pod anti-affinity and topology spread constraints.
    ko: 노드 어피니티, Pod 안티 어피니티, 토폴로지 분배 제약 조건으로 Pod를 배치할 수 있습니다.
  - en: You can find out why such a rule blocks a rollout, and finish the rollout without giving up the rule.
    ko: 배치 규칙 때문에 롤아웃이 멈춘 이유를 찾고, 규칙을 지키면서 롤아웃을 끝낼 수 있습니다.
cluster:
  preset: basic
  nodes: {count: 4}
variants:
  cause: {choice: [surge, empty-zone, wide-selector]}
  ledgerNode: {choice: [worker1, worker2, worker3]}
submission:
  continues: ["17060196049473312900"]
setup:
  - &zone-a {kubectl: label node worker1 worker2 topology.kubernetes.io/zone=a --overwrite}
  - &zone-b {kubectl: label node worker3 topology.kubernetes.io/zone=b --overwrite}
  - &zone-c {kubectl: label node worker4 topology.kubernetes.io/zone=c --overwrite}
  - kubectl: label node worker2 worker3 worker4 disk=ssd
  - kubectl: cordon worker2 worker3 worker4
  - kubectl: create deployment cache --image=redis --replicas=3
  - kubectl: create deployment shop --image=nginx:1.27 --replicas=6
  - kubectl: rollout status deployment/cache
  - kubectl: rollout status deployment/shop
  - kubectl: uncordon worker2 worker3 worker4
tasks:
  - id: apart
    title: {en: Keep the cache's pods apart, ko: cache의 Pod를 서로 떼어 놓기}
    hints:
      - afterFailed: apart
        en: "The rules belong under `affinity` in the pod template of the Deployment."
        ko: "규칙은 Deployment의 Pod 템플릿에 있는 `affinity`에 넣습니다."
      - en: "`labkit task --commands` shows the patch. If a wrong rule has blocked the rollout, scale cache to 0 and back to 3 after you correct it."
        ko: "`labkit task --commands`로 패치를 볼 수 있습니다. 잘못된 규칙 때문에 롤아웃이 멈췄다면 규칙을 고친 뒤 cache를 0개로 줄였다가 3개로 늘리세요."
    checks:
      - id: apart
        title: {en: The rules put one cache pod on each node with an SSD, ko: 규칙에 따라 SSD 노드마다 cache의 Pod가 하나씩 있다}
        points: 5
        of: deployment/cache
        all:
          - pods: {are: Ready, on: "worker2,worker3,worker4", count: 3}
          # If one of the rules were missing, a fourth pod would find a node.
          - when: [{kubectl: scale deployment cache --replicas=4}, {wait: 5s}]
            pods: {are: Scheduled, count: 3}
  - id: zones
    title: {en: Spread the shop over the zones, ko: shop을 여러 영역에 분산하기}
    hints:
      - afterFailed: even
        en: "The constraint belongs under `topologySpreadConstraints` in the pod template of the Deployment."
        ko: "제약 조건은 Deployment의 Pod 템플릿에 있는 `topologySpreadConstraints`에 넣습니다."
      - en: "Without `matchLabelKeys`, the old pods count too, and the result can be uneven. `labkit task --commands` shows the patch."
        ko: "`matchLabelKeys`가 없으면 이전 Pod까지 세므로 결과가 고르지 않을 수 있습니다. `labkit task --commands`로 패치를 볼 수 있습니다."
    checks:
      - id: even
        title: {en: A constraint spreads the shop's pods evenly over the zones, ko: 제약 조건에 따라 shop의 Pod가 영역마다 고르게 있다}
        points: 6
        of: deployment/shop
        all:
          - runs:
              fields:
                spec:
                  topologySpreadConstraints:
                    - topologyKey: topology.kubernetes.io/zone
                      maxSkew: 1
                      whenUnsatisfiable: DoNotSchedule
                      labelSelector: {$oneOf: [{matchLabels: {app: shop}}, {matchExpressions: [{values: [shop]}]}]}
          - pods: {on: "worker1,worker2", count: {atLeast: 2}}
          - pods: {on: worker3, count: {atLeast: 2}}
          - pods: {on: worker4, count: {atLeast: 2}}
  - id: your-turn
    title: {en: "Your turn: finish the rollout", ko: "직접 해 보기: 멈춘 롤아웃 끝내기"}
    setup:
      - *zone-a
      - *zone-b
      - *zone-c
      - kubectl: "patch node worker1 worker2 worker3 worker4 -p '{\"spec\": {\"taints\": null, \"unschedulable\": false}}'"
      - kubectl: taint node worker4 maintenance:NoSchedule
      - apply: {file: pay.yaml}
      - wait: 8s
      # The annotation would show the manifest without the mistake.
      - kubectl: annotate deployment checkout -n pay kubectl.kubernetes.io/last-applied-configuration-
      - only: {cause: surge}
        patch:
          kind: Deployment
          namespace: pay
          name: checkout
          patch:
            spec:
              strategy: null
              template:
                spec:
                  containers: &release [{name: checkout, image: "nginx:1.28"}]
      - only: {cause: empty-zone}
        patch:
          kind: Deployment
          namespace: pay
          name: checkout
          patch:
            spec:
              template:
                spec:
                  containers: *release
                  topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, nodeTaintsPolicy: null}]
      - only: {cause: wide-selector}
        patch:
          kind: Deployment
          namespace: pay
          name: checkout
          patch:
            spec:
              template:
                spec:
                  containers: *release
                  affinity:
                    podAntiAffinity:
                      requiredDuringSchedulingIgnoredDuringExecution:
                        - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {team: pay}}}
      - wait: 15s
    explanation:
      en: >-
        A rule can count more than you intended: the old pods of a rollout, other pods with the same label, or an empty zone that
        accepts no pods. Make room with `maxUnavailable`, narrow the selector, or set `nodeTaintsPolicy: Honor`, and the rule can stay.
      ko: >-
        배치 규칙은 의도하지 않은 것까지 셀 수 있습니다. 롤아웃 중인 이전 Pod, 레이블이 같은 다른 Pod, Pod를 받지 못하는 빈 영역이 그렇습니다.
        각각 `maxUnavailable`로 자리를 비우거나, 셀렉터를 좁히거나, `nodeTaintsPolicy: Honor`를 설정하면 규칙을 없애지 않아도 됩니다.
    hints:
      - afterFailed: released
        en: "On which node should the pending pod run? Find out which rule rejects that node."
        ko: "Pending 상태인 Pod는 어느 노드에서 실행되어야 할까요? 어느 규칙이 그 노드를 거부하는지 찾아보세요."
      - en: "Read the events of the pending pod. Then count as the scheduler does, for each node and for all three zones: `kubectl get pods -n pay -o wide --show-labels`"
        ko: "Pending 상태인 Pod의 이벤트를 읽으세요. 그런 다음 스케줄러처럼 노드마다, 그리고 세 영역 모두에서 Pod를 세어 보세요: `kubectl get pods -n pay -o wide --show-labels`"
      - en: "If old pods occupy every usable node, one must go first: see `maxUnavailable`. If ledger is in the way, look at the anti-affinity's selector. If the empty zone c causes the skew, read `kubectl explain pod.spec.topologySpreadConstraints.nodeTaintsPolicy`."
        ko: "쓸 수 있는 노드를 이전 Pod가 모두 차지했다면 하나가 먼저 비켜야 합니다. `maxUnavailable`을 보세요. ledger가 걸림돌이라면 안티 어피니티의 셀렉터를 보세요. 비어 있는 영역 c 때문이라면 `kubectl explain pod.spec.topologySpreadConstraints.nodeTaintsPolicy`를 읽어 보세요."
    mayChange: [deployments -A]
    checks:
      - id: anti-affinity
        title: {en: The scheduler still enforces the anti-affinity, ko: 스케줄러가 안티 어피니티를 여전히 강제한다}
        points: 0
        trial:
          does: {en: "We put a pod of the old release on worker3, and replaced the others.", ko: worker3에 이전 릴리스의 Pod를 두고 나머지 Pod를 교체했습니다.}
          steps:
            - wait: 20s
            - apply: {file: old-release.yaml}
            - replacePods: &checkout deployment/checkout -n pay
          checks:
            - pods: {of: *checkout, on: "worker1,worker2,worker3", count: {atMost: 2}}
      - id: spread
        title: {en: The scheduler still enforces the topology spread, ko: 스케줄러가 토폴로지 분배를 여전히 강제한다}
        points: 0
        has:
          of: *checkout
          fields:
            spec:
              template:
                spec:
                  topologySpreadConstraints:
                    - topologyKey: topology.kubernetes.io/zone
                      maxSkew: 1
                      whenUnsatisfiable: DoNotSchedule
                      labelSelector: {$oneOf: [{matchLabels: {app: checkout}}, {matchExpressions: [{values: [checkout]}]}]}
      - id: always-apart
        title: {en: No two checkout pods ever share a node, ko: checkout의 Pod가 한 노드에 둘 있었던 적이 없다}
        points: 0
        throughout: task
        of: *checkout
        all:
          - pods: {on: worker1, count: {atMost: 1}}
          - pods: {on: worker2, count: {atMost: 1}}
          - pods: {on: worker3, count: {atMost: 1}}
      - id: released
        points: 2
        after: [anti-affinity, spread, always-apart]
        runs: {of: *checkout, pods: 3, image: "nginx:1.28", on: "worker1,worker2,worker3"}
      - id: rules
        title: {en: A fourth checkout pod would find no node, ko: checkout의 네 번째 Pod는 들어갈 노드가 없다}
        points: 2
        after: [released]
        when: [{kubectl: -n pay scale deployment checkout --replicas=4}, {wait: 5s}]
        pods: {of: *checkout, are: Scheduled, count: 3}
      - id: repeatable
        title: {en: The next rollout can finish, ko: 다음 롤아웃도 끝까지 진행될 수 있다}
        points: 2
        after: [rules]
        when: [{kubectl: -n pay set env deployment/checkout NEXT_RELEASE=yes}]
        eventually: 10m
        runs: *checkout
      - id: untouched
        points: 2
        after: [repeatable]
        pods: {of: *checkout, on: worker4, count: 0}
