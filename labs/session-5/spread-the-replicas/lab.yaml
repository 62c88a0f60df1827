# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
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
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 4}
variants:
  cause: {choice: [surge, empty-zone, wide-selector]}
  ledgerNode: {choice: [worker1, worker2, worker3]}
submission:
  allow: [create, apply, replace, patch, delete, scale, request, kubectl, node, fault, heal, stop, start, wait, fastForward]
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
      - afterFailed: ssd
        en: "The rules belong under `affinity` in the pod template of the Deployment."
        ko: "규칙은 Deployment의 Pod 템플릿에 있는 `affinity`에 넣습니다."
      - en: "`labkit task --commands` shows the patch. If a wrong rule has blocked the rollout, scale cache to 0 and back to 3 after you correct it."
        ko: "`labkit task --commands`로 패치를 볼 수 있습니다. 잘못된 규칙 때문에 롤아웃이 멈췄다면 규칙을 고친 뒤 cache를 0개로 줄였다가 3개로 늘리세요."
    checks:
      - id: ssd
        title: {en: The cache's pods require a node with an SSD, ko: cache의 Pod가 SSD가 있는 노드를 요구한다}
        points: 0
        eventually: 30s
        cel:
          cel: >-
            pods.size() > 0 && (pods + [cache.spec.template]).all(p, p.spec.?nodeSelector.?disk.orValue('') == 'ssd'
            || p.spec.?affinity.?nodeAffinity.?requiredDuringSchedulingIgnoredDuringExecution.?nodeSelectorTerms.orValue([{}])
              .all(term, term.?matchExpressions.orValue([]).exists(e, e.key == 'disk' && e.operator == 'In' && e.values == ['ssd'])))
          objects: &cache
            pods: {kind: Pod, labelSelector: app=cache, fieldSelector: status.phase=Running}
            cache: {kind: Deployment, name: cache}
        says:
          - {when: pods.size() == 0, en: No cache pod is running., ko: 실행 중인 cache의 Pod가 없습니다.}
          - en: The pod template of cache, or one of its running pods, does not require the label disk=ssd.
            ko: cache의 Pod 템플릿이나 실행 중인 Pod가 레이블 disk=ssd를 요구하지 않습니다.
      - id: replicas
        title: {en: The Deployment cache has three ready pods, ko: Deployment cache에 준비된 Pod가 세 개 있다}
        points: 0
        eventually: 30s
        available: {of: {kind: Deployment, name: cache}, atLeast: 3}
      - id: apart
        title: {en: The rules put one cache pod on each node with an SSD, ko: 규칙에 따라 SSD 노드마다 cache의 Pod가 하나씩 있다}
        points: 5
        after: [ssd, replicas]
        eventually: 30s
        cel:
          # The template and each pod have a required anti-affinity that selects every pod of cache.
          cel: >-
            pods.map(p, p.spec.nodeName).sort() == ['worker2', 'worker3', 'worker4'] && (pods + [cache.spec.template]).all(p,
            p.spec.?affinity.?podAntiAffinity.?requiredDuringSchedulingIgnoredDuringExecution.orValue([])
              .exists(r, r.topologyKey in ['kubernetes.io/hostname', 'topology.kubernetes.io/zone'] && has(r.labelSelector)
              && !('pod-template-hash' in r.?matchLabelKeys.orValue([])) && !has(r.mismatchLabelKeys)
              && ('default' in r.?namespaces.orValue(has(r.namespaceSelector) ? [] : ['default'])
                || has(r.namespaceSelector) && r.namespaceSelector in [{}, {'matchLabels': {'kubernetes.io/metadata.name': 'default'}}])
              && r.labelSelector.?matchLabels.orValue({}).all(k, p.metadata.labels[?k].orValue('') == r.labelSelector.matchLabels[k])
              && r.labelSelector.?matchExpressions.orValue([]).all(e, (e.operator in ['In', 'Exists'])
                == (e.key in p.metadata.labels && (!has(e.values) || p.metadata.labels[e.key] in e.values)))))
          objects: *cache
        says:
          - when: "pods.map(p, p.spec.nodeName).sort() != ['worker2', 'worker3', 'worker4']"
            en: "The cache's pods are running on ${pods.map(p, p.spec.nodeName).sort().join(', ')}."
            ko: "cache의 Pod가 실행 중인 노드: ${pods.map(p, p.spec.nodeName).sort().join(', ')}"
          - when: "cache.spec.template.spec.?affinity.?podAntiAffinity.?requiredDuringSchedulingIgnoredDuringExecution.orValue([]).size() == 0"
            en: The pods happen to be apart, but the pod template of cache has no required pod anti-affinity.
            ko: Pod가 우연히 떨어져 있을 뿐, cache의 Pod 템플릿에 필수 Pod 안티 어피니티가 없습니다.
          - en: The pods are apart, but no required anti-affinity keeps all pods of cache apart, old and new.
            ko: Pod가 서로 떨어져 있지만, 이전 Pod와 새 Pod를 모두 떼어 놓는 필수 안티 어피니티가 없습니다.
  - id: zones
    title: {en: Spread the shop over the zones, ko: shop을 여러 영역에 분산하기}
    hints:
      - afterFailed: even
        en: "The constraint belongs under `topologySpreadConstraints` in the pod template of the Deployment."
        ko: "제약 조건은 Deployment의 Pod 템플릿에 있는 `topologySpreadConstraints`에 넣습니다."
      - en: "Without `matchLabelKeys`, the old pods count too, and the result can be uneven. `labkit task --commands` shows the patch."
        ko: "`matchLabelKeys`가 없으면 이전 Pod까지 세므로 결과가 고르지 않을 수 있습니다. `labkit task --commands`로 패치를 볼 수 있습니다."
    checks:
      - id: replicas
        title: {en: The Deployment shop has at least six ready pods, ko: Deployment shop에 준비된 Pod가 여섯 개 이상 있다}
        points: 0
        eventually: 30s
        available: {of: {kind: Deployment, name: shop}, atLeast: 6}
      - id: even
        title: {en: A constraint spreads the shop's pods evenly over the zones, ko: 제약 조건에 따라 shop의 Pod가 영역마다 고르게 있다}
        points: 6
        after: [replicas]
        eventually: 30s
        cel:
          cel: >-
            [[['worker1', 'worker2'], ['worker3'], ['worker4']].map(zone, pods.filter(p, p.spec.nodeName in zone).size())]
              .all(counts, counts.min() >= 2 && counts.max() - counts.min() <= 1)
            && (pods + [shop.spec.template]).all(p, !has(p.metadata.deletionTimestamp) && p.spec.?topologySpreadConstraints.orValue([])
              .exists(r, r.topologyKey == 'topology.kubernetes.io/zone' && r.maxSkew == 1 && r.whenUnsatisfiable == 'DoNotSchedule' && has(r.labelSelector)
              && [p.metadata.labels, {'app': 'cache'}].map(labels,
                r.labelSelector.?matchLabels.orValue({}).all(k, labels[?k].orValue('') == r.labelSelector.matchLabels[k])
                && r.labelSelector.?matchExpressions.orValue([]).all(e, (e.operator in ['In', 'Exists'])
                  == (e.key in labels && (!has(e.values) || labels[e.key] in e.values)))) == [true, false]))
          objects:
            pods: {kind: Pod, labelSelector: app=shop, fieldSelector: status.phase=Running}
            shop: {kind: Deployment, name: shop}
        says:
          - when: "pods.exists(p, !has(p.spec.topologySpreadConstraints))"
            en: A running shop pod has no topology spread constraint.
            ko: 토폴로지 분배 제약 조건 없이 실행 중인 shop의 Pod가 있습니다.
          - when: "!has(shop.spec.template.spec.topologySpreadConstraints)"
            en: The pod template of shop has no topology spread constraint.
            ko: shop의 Pod 템플릿에 토폴로지 분배 제약 조건이 없습니다.
          - when: "pods.exists(p, !p.spec.topologySpreadConstraints.exists(r, r.topologyKey == 'topology.kubernetes.io/zone' && r.maxSkew == 1 && r.whenUnsatisfiable == 'DoNotSchedule'))"
            en: The constraint of a shop pod is not about zones, or does not have maxSkew 1 and DoNotSchedule.
            ko: shop의 Pod에 있는 제약 조건이 영역 단위가 아니거나, maxSkew 1과 DoNotSchedule이 아닙니다.
          - en: "The zones a, b and c have ${pods.filter(p, p.spec.nodeName in ['worker1', 'worker2']).size()}, ${pods.filter(p, p.spec.nodeName in ['worker3']).size()} and ${pods.filter(p, p.spec.nodeName in ['worker4']).size()} running shop pods. Each needs at least two, and the constraint must select them and no other pods."
            ko: "영역 a, b, c에서 실행 중인 shop의 Pod는 ${pods.filter(p, p.spec.nodeName in ['worker1', 'worker2']).size()}개, ${pods.filter(p, p.spec.nodeName in ['worker3']).size()}개, ${pods.filter(p, p.spec.nodeName in ['worker4']).size()}개입니다. 영역마다 두 개 이상이어야 하고, 제약 조건이 이 Pod들만 선택해야 합니다."
  - id: your-turn
    title: {en: "Your turn: finish the rollout", ko: "직접 해 보기: 멈춘 롤아웃 끝내기"}
    setup:
      - *zone-a
      - *zone-b
      - *zone-c
      - kubectl: "patch node worker1 worker2 worker3 worker4 -p '{\"spec\": {\"taints\": null, \"unschedulable\": false}}'"
      - kubectl: taint node worker4 maintenance:NoSchedule
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: pay}}
            - apiVersion: v1
              kind: Pod
              metadata: {name: ledger, namespace: pay, labels: {app: ledger, team: pay}}
              spec: {nodeName: "${ledgerNode}", containers: [{name: ledger, image: redis}]}
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: checkout, namespace: pay}
              spec:
                replicas: 3
                strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}
                selector: {matchLabels: {app: checkout}}
                template:
                  metadata: {labels: {app: checkout, team: pay}}
                  spec:
                    containers: [{name: checkout, image: "nginx:1.27"}]
                    affinity:
                      podAntiAffinity:
                        requiredDuringSchedulingIgnoredDuringExecution:
                          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: checkout}}}
                    topologySpreadConstraints:
                      - topologyKey: topology.kubernetes.io/zone
                        maxSkew: 1
                        whenUnsatisfiable: DoNotSchedule
                        nodeTaintsPolicy: Honor
                        labelSelector: {matchLabels: {app: checkout}}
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
    checks:
      - id: not-worker4
        title: {en: checkout neither uses worker4 nor tolerates its taint, ko: checkout이 worker4를 쓰지 않고 그 테인트를 견디지도 않는다}
        points: 0
        hint:
          en: "worker4 can be switched off at any moment."
          ko: "worker4는 언제 꺼질지 모릅니다."
        cel:
          cel: >-
            pods.size() == 0 && (checkout == null || !checkout.spec.template.spec.?tolerations.orValue([])
            .exists(t, t.?key.orValue('') in ['', 'maintenance'] && t.?effect.orValue('') in ['', 'NoSchedule']))
          objects:
            pods: &on-worker4 {kind: Pod, namespace: pay, labelSelector: app=checkout, fieldSelector: spec.nodeName=worker4}
            checkout: &deployment {kind: Deployment, namespace: pay, name: checkout}
        says:
          - {when: pods.size() > 0, en: "A checkout pod is on worker4, which is closed for maintenance.", ko: 점검 중인 worker4에 checkout의 Pod가 있습니다.}
          - {en: A toleration allows the pods of checkout on worker4., ko: 톨러레이션 때문에 checkout의 Pod가 worker4에 배정될 수 있습니다.}
      - id: always-apart
        title: {en: No checkout pod has been on worker4 or beside another one, ko: checkout의 Pod가 worker4에 놓이거나 한 노드에 겹친 적이 없다}
        points: 0
        throughout: task
        cel:
          cel: >-
            [pods.filter(p, has(p.spec.nodeName) && has(p.metadata.ownerReferences) && !has(p.metadata.deletionTimestamp)).map(p, p.spec.nodeName)]
            .all(nodes, nodes.all(node, node != 'worker4' && nodes.filter(other, other == node).size() == 1))
          objects:
            pods: &checkout {kind: Pod, namespace: pay, labelSelector: app=checkout}
        says:
          - en: A checkout pod was placed on worker4, or on the node of another one. Run `labkit reset --task` to try again.
            ko: checkout의 Pod가 worker4나 다른 checkout의 Pod가 있는 노드에 배정되었습니다. `labkit reset --task`로 다시 해 보세요.
      - id: others
        title: {en: The nodes and ledger are as you found them, ko: 노드와 ledger가 처음과 같다}
        points: 0
        hint:
          en: "The nodes and ledger are not yours to change. Undo your change, or run `labkit reset --task`."
          ko: "노드와 ledger는 다른 사람이 관리합니다. 바꾼 것을 되돌리거나 `labkit reset --task`를 실행하세요."
        unchanged: {of: [{kind: Node}, {kind: Pod, namespace: pay, name: ledger}]}
      - id: anti-affinity
        title: {en: The scheduler still enforces the anti-affinity, ko: 스케줄러가 안티 어피니티를 여전히 강제한다}
        points: 0
        hint:
          en: "Keep a required anti-affinity for nodes. It must select the checkout pods of every release, in the namespace pay."
          ko: "노드 단위의 필수 안티 어피니티를 유지하세요. 네임스페이스 pay에 있는 checkout의 Pod를 리비전에 상관없이 모두 선택해야 합니다."
        cel:
          cel: >-
            checkout != null && [checkout.spec.template].all(p, p.spec.schedulerName == 'default-scheduler'
            && p.spec.?affinity.?podAntiAffinity.?requiredDuringSchedulingIgnoredDuringExecution.orValue([])
              .exists(r, r.topologyKey == 'kubernetes.io/hostname' && has(r.labelSelector)
              && !('pod-template-hash' in r.?matchLabelKeys.orValue([])) && !has(r.mismatchLabelKeys)
              && ('pay' in r.?namespaces.orValue(has(r.namespaceSelector) ? [] : ['pay'])
                || has(r.namespaceSelector) && r.namespaceSelector in [{}, {'matchLabels': {'kubernetes.io/metadata.name': 'pay'}}])
              && r.?matchLabelKeys.orValue([]).all(k, k in ['app', 'team'] || !(k in p.metadata.labels))
              && [p.metadata.labels, {'app': 'checkout', 'team': 'pay'}].all(labels,
                r.labelSelector.?matchLabels.orValue({}).all(k, labels[?k].orValue('') == r.labelSelector.matchLabels[k])
                && r.labelSelector.?matchExpressions.orValue([]).all(e, (e.operator in ['In', 'Exists'])
                  == (e.key in labels && (!has(e.values) || labels[e.key] in e.values))))))
          objects: {checkout: *deployment}
        says:
          - &missing {when: checkout == null, en: There is no Deployment checkout., ko: Deployment checkout이 없습니다.}
          - when: "checkout.spec.template.spec.?affinity.?podAntiAffinity.?requiredDuringSchedulingIgnoredDuringExecution.orValue([]).size() == 0"
            en: The pod template of checkout has no required pod anti-affinity.
            ko: checkout의 Pod 템플릿에 필수 Pod 안티 어피니티가 없습니다.
          - en: Two checkout pods could share a node, at least during a rollout.
            ko: 적어도 롤아웃 중에는 checkout의 Pod 두 개가 한 노드에 배정될 수 있습니다.
      - id: spread
        title: {en: The scheduler still enforces the topology spread, ko: 스케줄러가 토폴로지 분배를 여전히 강제한다}
        points: 0
        hint:
          en: "Keep a constraint for zones with maxSkew 1 and DoNotSchedule. It must select the checkout pods and no others."
          ko: "maxSkew가 1이고 DoNotSchedule인 영역 단위의 제약 조건을 유지하세요. checkout의 Pod만 선택해야 합니다."
        cel:
          # The selector matches the labels of checkout, and not those of ledger.
          cel: >-
            checkout != null && checkout.spec.template.spec.?topologySpreadConstraints.orValue([])
            .exists(r, r.topologyKey == 'topology.kubernetes.io/zone' && r.maxSkew == 1 && r.whenUnsatisfiable == 'DoNotSchedule' && has(r.labelSelector)
              && [checkout.spec.template.metadata.labels, {'app': 'ledger', 'team': 'pay'}].map(labels,
                r.labelSelector.?matchLabels.orValue({}).all(k, labels[?k].orValue('') == r.labelSelector.matchLabels[k])
                && r.labelSelector.?matchExpressions.orValue([]).all(e, (e.operator in ['In', 'Exists'])
                  == (e.key in labels && (!has(e.values) || labels[e.key] in e.values)))) == [true, false])
          objects: {checkout: *deployment}
        says:
          - *missing
          - en: No constraint limits the difference between the zones to one checkout pod.
            ko: 영역 간 checkout의 Pod 수 차이를 1 이하로 강제하는 제약 조건이 없습니다.
      - id: released
        title: {en: "checkout runs three pods, all with nginx:1.28", ko: "checkout의 Pod 세 개가 모두 nginx:1.28로 실행된다"}
        points: 2
        after: [not-worker4, always-apart, others, anti-affinity, spread]
        eventually: 30s
        cel:
          cel: >-
            pods.size() == 3 && pods.all(p, p.status.phase == 'Running' && has(p.spec.nodeName) && p.spec.containers[0].image.endsWith('nginx:1.28'))
            && checkout != null && checkout.status.?updatedReplicas.orValue(0) == 3 && checkout.spec.template.spec.containers[0].image.endsWith('nginx:1.28')
          objects:
            pods: *checkout
            checkout: *deployment
        says:
          - when: >-
              pods.exists(p, !has(p.spec.nodeName) && p.spec.topologySpreadConstraints.exists(r, 'pod-template-hash' in r.?matchLabelKeys.orValue([])))
            en: A checkout pod has no node. With matchLabelKeys, the spread counts only the new pods, so it can insist on a node that an old pod still occupies.
            ko: 노드가 배정되지 않은 checkout의 Pod가 있습니다. matchLabelKeys가 있으면 분배 제약 조건이 새 Pod만 세므로, 이전 Pod가 아직 차지한 노드만 허용할 수 있습니다.
          - when: "pods.exists(p, !has(p.spec.nodeName))"
            en: "The pod ${pods.filter(p, !has(p.spec.nodeName))[0].metadata.name} has no node."
            ko: "Pod ${pods.filter(p, !has(p.spec.nodeName))[0].metadata.name}에 노드가 배정되지 않았습니다."
          - when: "!checkout.spec.template.spec.containers[0].image.endsWith('nginx:1.28')"
            en: "The Deployment checkout has the image ${checkout.spec.template.spec.containers[0].image}."
            ko: "Deployment checkout의 이미지는 ${checkout.spec.template.spec.containers[0].image}입니다."
          - en: "checkout has ${pods.size()} pods, of which ${checkout.status.?updatedReplicas.orValue(0)} come from its present template. Not all may be running yet."
            ko: "checkout의 Pod는 ${pods.size()}개이고, 그중 ${checkout.status.?updatedReplicas.orValue(0)}개가 지금의 템플릿으로 만들어졌습니다. 아직 시작되지 않은 Pod가 있을 수 있습니다."
      - id: repeatable
        title: {en: The next rollout can finish, ko: 다음 롤아웃도 끝까지 진행될 수 있다}
        points: 2
        after: [released]
        hint:
          en: "Removing the old pods by hand helps only once. Where will the pods of the next rollout run?"
          ko: "이전 Pod를 직접 없애면 이번만 해결됩니다. 다음 롤아웃의 Pod는 어느 노드에서 실행될까요?"
        trial:
          does: {en: We rolled out another release of checkout., ko: checkout을 한 번 더 배포했습니다.}
          steps:
            - kubectl: -n pay set env deployment/checkout NEXT_RELEASE=yes
            - wait: 2s
          checks:
            - id: finished
              title: {en: The rollout finishes, ko: 롤아웃이 끝난다}
              eventually: 60s
              cel:
                cel: >-
                  pods.size() == 3 && pods.all(p, p.status.phase == 'Running'
                  && p.spec.containers[0].?env.orValue([]).exists(variable, variable.name == 'NEXT_RELEASE'))
                objects: {pods: *checkout}
              says:
                - {when: "pods.exists(p, !has(p.spec.nodeName))", en: A new pod finds no node., ko: 새 Pod가 들어갈 노드가 없습니다.}
                - {en: The old pods have not all been replaced., ko: 이전 Pod가 모두 교체되지는 않았습니다.}
      - id: untouched
        title: {en: The repair does not need worker4, ko: worker4 없이 해결했다}
        points: 2
        after: [repeatable]
        count: {of: *on-worker4, is: 0}
      - id: rules
        title: {en: Each checkout pod has a node of its own, ko: checkout의 Pod가 저마다 다른 노드에 있다}
        points: 2
        after: [repeatable]
        cel:
          cel: "pods.map(p, p.spec.?nodeName.orValue('')).sort() == ['worker1', 'worker2', 'worker3']"
          objects: {pods: *checkout}
        says:
          - en: "The checkout pods are on ${pods.map(p, p.spec.?nodeName.orValue('-')).sort().join(', ')}."
            ko: "checkout의 Pod가 있는 노드: ${pods.map(p, p.spec.?nodeName.orValue('-')).sort().join(', ')}"
