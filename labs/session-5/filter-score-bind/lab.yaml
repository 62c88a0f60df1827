# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: filter-score-bind, number: "5.1"}
title: {en: "Filter, score, bind", ko: "필터링, 점수, 바인딩"}
minutes: 25
objectives:
  - en: You can work out which node the scheduler chooses for a pod.
    ko: 스케줄러가 Pod를 어느 노드에 배정할지 직접 계산할 수 있습니다.
  - en: You can correct requests that mislead the scheduler.
    ko: 스케줄러의 판단을 그르치는 요청량을 바로잡을 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  # The kubelet reserves 100Mi of memory, which leaves 8Gi for pods.
  nodes: {count: 3, cpu: "4", memory: 8292Mi}
  metricsServer: {}
  images:
    video-encoder: {uses: {cpu: 3900m, memory: 1Gi}}
    report: {uses: {cpu: 10m, memory: 64Mi}}
    database: {uses: {cpu: 200m, memory: 512Mi}}
    shop/catalog: {uses: {cpu: 1300m, memory: 2600Mi}}
    shop/reviews: {uses: {cpu: 1000m, memory: 500Mi}}
    shop/sessions: {uses: {cpu: 250m, memory: 2000Mi}}
variants:
  short: {choice: [cpu, memory, both]}
submission:
  allow: [create, apply, replace, delete, patch, scale, request, kubectl, exec, node, fault, heal, stop, start, wait, fastForward, answer]
  continues: ["3067679002001833921", "9034325133653858196"]
setup:
  # The metrics server requests CPU, too. On worker3 it does not change the answers.
  - patch:
      kind: Deployment
      namespace: kube-system
      name: metrics-server
      patch:
        spec:
          strategy: {type: Recreate, rollingUpdate: null}
          template: {spec: {nodeSelector: {kubernetes.io/hostname: worker3}}}
  - apply:
      manifest:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: video, labels: {app: video}}
          spec:
            replicas: 1
            strategy: {type: Recreate}
            selector: {matchLabels: {app: video}}
            template:
              metadata: {labels: {app: video}}
              spec:
                nodeSelector: {kubernetes.io/hostname: worker1}
                containers: [{name: video, image: video-encoder, resources: {requests: {cpu: "1", memory: 2Gi}}}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: report}
          spec:
            nodeName: worker2
            containers: [{name: report, image: report, resources: {requests: {cpu: "2", memory: 4Gi}}}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: database}
          spec:
            nodeName: worker3
            containers: [{name: database, image: database, resources: {requests: {cpu: 3500m, memory: 4Gi}}}]
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: web, labels: {app: web}}
          spec:
            replicas: 0
            selector: {matchLabels: {app: web}}
            template:
              metadata: {labels: {app: web}}
              spec:
                containers: [{name: web, image: "nginx:1.27", resources: {requests: {cpu: "1", memory: 2Gi}}}]
  # kubectl top needs two measurements.
  - wait:
      until:
        cel: "metrics != null && has(metrics.status.readyReplicas) && metrics.status.readyReplicas == 1"
        objects: {metrics: {kind: Deployment, namespace: kube-system, name: metrics-server}}
      atMost: 90s
  - wait: 20s
tasks:
  - id: predict
    title: {en: Work out the scheduler's choice, ko: 스케줄러의 선택 계산하기}
    hints:
      - afterFailed: placed
        en: "The scheduler has nothing to place until the Deployment web has a replica."
        ko: "Deployment web에 레플리카가 있어야 스케줄러가 배정할 Pod가 생깁니다."
      - afterFailed: filtered
        en: "Add up what the pods on each worker request. Which worker has less than 1 of its 4 CPUs left?"
        ko: "워커마다 Pod들이 요청한 CPU를 더해 보세요. CPU 4개 가운데 남은 것이 1개가 안 되는 워커는 어디인가요?"
      - afterFailed: worker1
        en: "Did you count what the pods request, rather than what they use? The new pod counts, too."
        ko: "사용량이 아니라 요청량으로 계산했나요? 새 Pod의 요청량도 더해야 합니다."
      - afterFailed: worker1
        en: "On worker1, add the requests of video and web. What percentage of the 4 CPUs is left? Do the same for the 8Gi of memory."
        ko: "worker1에서는 video와 web의 요청량을 더합니다. CPU 4개 가운데 몇 퍼센트가 남나요? 메모리 8Gi도 똑같이 계산하세요."
      - afterFailed: worker2
        en: "Add the requests of web to those of the pods on worker2. The score is the percentage that is left."
        ko: "worker2에 있는 Pod의 요청량에 web의 요청량을 더하세요. 남는 비율이 점수입니다."
      - afterFailed: worker2
        en: "report requests 2 CPUs and web requests 1 more, so 1 of the 4 CPUs is left. What percentage is that? Do the same for the memory."
        ko: "report가 2 CPU, web이 1 CPU를 요청하므로 4 CPU 가운데 1 CPU가 남습니다. 몇 퍼센트인가요? 메모리도 똑같이 계산하세요."
    checks:
      - id: placed
        title: {en: The scheduler has placed the web pod, ko: 스케줄러가 web의 Pod를 배정했다}
        points: 2
        eventually: 30s
        cel:
          # The event outlives the pod.
          cel: "scheduled.exists(e, sets.exists(s, e.involvedObject.name.startsWith(s.metadata.name + '-')))"
          objects: {scheduled: {kind: Event, fieldSelector: reason=Scheduled}, sets: {kind: ReplicaSet, labelSelector: app=web}}
        says:
          - {en: The scheduler has not placed a pod of the Deployment web., ko: 스케줄러가 Deployment web의 Pod를 배정한 적이 없습니다.}
      - id: filtered
        title: {en: You know which worker is filtered out, ko: 필터링에서 탈락한 워커를 안다}
        points: 2
        after: [placed]
        answer: {id: filtered, form: {type: object, resource: nodes}, equals: "'worker3'", penalty: 1}
      - id: worker1
        title: {en: You worked out the score of worker1, ko: worker1의 점수를 계산했다}
        points: 3
        after: [placed]
        answer: {id: worker1, form: {type: number}, equals: "50", penalty: 2, freeTries: 2}
      - id: worker2
        title: {en: You worked out the score of worker2, ko: worker2의 점수를 계산했다}
        points: 3
        after: [placed]
        answer: {id: worker2, form: {type: number}, equals: "25", penalty: 2, freeTries: 2}
  - id: repair
    title: {en: Tell the scheduler the truth, ko: 스케줄러에게 사실대로 알리기}
    hints:
      - afterFailed: honest
        en: "How much CPU does video use, and how much does it request?"
        ko: "video는 CPU를 얼마나 쓰고, 얼마나 요청하나요?"
      - afterFailed: honest
        en: "`kubectl top pods` shows how much video uses. `kubectl set resources --help` explains how to change the requests of a Deployment."
        ko: "video가 실제로 쓰는 양은 `kubectl top pods`에 나옵니다. Deployment의 요청량을 바꾸는 방법은 `kubectl set resources --help`에 있습니다."
      - afterFailed: quiet-worker
        en: "If the video pod is Pending, web is still taking up its room on worker1. Scale web to 0, and back to 1 once video is running."
        ko: "video의 Pod가 Pending인가요? 그렇다면 web이 아직 worker1의 자리를 차지하고 있습니다. web을 0으로 줄였다가, video가 실행되면 다시 1로 늘리세요."
    checks:
      - id: honest
        title: {en: The video Deployment requests as much CPU as it uses, ko: Deployment video가 실제로 쓰는 만큼의 CPU를 요청한다}
        points: 2
        cel:
          cel: >-
            video != null && [quantity(video.spec.template.spec.containers[0].resources.?requests.?cpu.orValue('0'))]
            .all(cpu, !cpu.isLessThan(quantity('3900m')) && !cpu.isGreaterThan(quantity('4')))
          objects: {video: {kind: Deployment, name: video}}
        says:
          - {when: video == null, en: There is no Deployment video., ko: Deployment video가 없습니다.}
          - when: "quantity(video.spec.template.spec.containers[0].resources.requests.cpu).isGreaterThan(quantity('4'))"
            en: The Deployment video requests more CPU than a worker has. Check the unit.
            ko: Deployment video가 워커 한 대보다 많은 CPU를 요청합니다. 단위를 확인하세요.
          - en: "The CPU request of video is ${video.spec.template.spec.containers[0].resources.?requests.?cpu.orValue('0')}, which is less than it uses."
            ko: "video의 CPU 요청량(${video.spec.template.spec.containers[0].resources.?requests.?cpu.orValue('0')})이 사용량보다 적습니다."
      - id: quiet-worker
        title: {en: "web is running on the idle worker2, and video is running, too", ko: "web은 한가한 worker2에서 실행되고, video도 worker1에서 실행된다"}
        points: 3
        after: [honest]
        eventually: 60s
        cel:
          cel: >-
            video.exists(p, has(p.metadata.ownerReferences)
            && !quantity(p.spec.containers[0].resources.?requests.?cpu.orValue('0')).isLessThan(quantity('3900m')))
            && web.exists(p, p.spec.nodeName == 'worker2' && has(p.metadata.ownerReferences)) && web.all(p, p.spec.nodeName != 'worker1')
          objects:
            video: {kind: Pod, labelSelector: app=video, fieldSelector: "status.phase=Running,spec.nodeName=worker1"}
            web: {kind: Pod, labelSelector: app=web, fieldSelector: status.phase=Running}
        says:
          - when: "web.exists(p, p.spec.nodeName == 'worker1')"
            en: A pod of web is still running on worker1.
            ko: web의 Pod가 아직 worker1에서 실행되고 있습니다.
          - when: "!web.exists(p, p.spec.nodeName == 'worker2' && has(p.metadata.ownerReferences))"
            en: The Deployment web has no running pod on worker2.
            ko: worker2에서 실행 중인 Deployment web의 Pod가 없습니다.
          - {en: No pod of the Deployment video with the new request is running on worker1., ko: 새 요청량이 적용된 Deployment video의 Pod가 worker1에서 실행되고 있지 않습니다.}
  - id: your-turn
    title: {en: "Your turn: make room without a new node", ko: "직접 해 보기: 노드를 늘리지 않고 자리 만들기"}
    setup:
      # Further replicas of web would take the room that the database leaves.
      - kubectl: scale deployment web --replicas=1
      - wait: 1s
      - kubectl: delete pod database --ignore-not-found --now
      - kubectl: uncordon worker3
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: catalog, namespace: shop}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: catalog}}
                template:
                  metadata: {labels: {app: catalog}}
                  spec:
                    nodeSelector: {kubernetes.io/hostname: worker3}
                    containers: [{name: catalog, image: shop/catalog, resources: {requests: {cpu: 1400m, memory: 2800Mi}}}]
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: reviews, namespace: shop}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: reviews}}
                template:
                  metadata: {labels: {app: reviews}}
                  spec:
                    nodeSelector: {kubernetes.io/hostname: worker3}
                    containers: [{name: reviews, image: shop/reviews, resources: {requests: {cpu: 1100m, memory: 2200Mi}}}]
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: sessions, namespace: shop}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: sessions}}
                template:
                  metadata: {labels: {app: sessions}}
                  spec:
                    nodeSelector: {kubernetes.io/hostname: worker3}
                    containers: [{name: sessions, image: shop/sessions, resources: {requests: {cpu: 1100m, memory: 2200Mi}}}]
      - wait: 2s
      - only: {short: cpu}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: checkout, namespace: shop}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: checkout}}
                template:
                  metadata: {labels: {app: checkout}}
                  spec:
                    nodeSelector: {kubernetes.io/hostname: worker3}
                    containers: [{name: checkout, image: "nginx:1.27", resources: {requests: {cpu: 900m, memory: 256Mi}}}]
      - only: {short: memory}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: checkout, namespace: shop}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: checkout}}
                template:
                  metadata: {labels: {app: checkout}}
                  spec:
                    nodeSelector: {kubernetes.io/hostname: worker3}
                    containers: [{name: checkout, image: "nginx:1.27", resources: {requests: {cpu: 200m, memory: 2Gi}}}]
      - only: {short: both}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: checkout, namespace: shop}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: checkout}}
                template:
                  metadata: {labels: {app: checkout}}
                  spec:
                    nodeSelector: {kubernetes.io/hostname: worker3}
                    containers: [{name: checkout, image: "nginx:1.27", resources: {requests: {cpu: 900m, memory: 2Gi}}}]
      # kubectl top needs two measurements.
      - wait: 25s
    hints:
      - en: "What does the scheduler say that worker3 is short of? Is it in use, or only reserved?"
        ko: "스케줄러는 worker3에 무엇이 모자란다고 하나요? 그 자원은 실제로 쓰이고 있나요, 예약만 되어 있나요?"
      - en: "Compare the requests in `kubectl describe node worker3` with `kubectl top pods -n shop`. The largest request is not necessarily the wrong one."
        ko: "`kubectl describe node worker3`의 요청량을 `kubectl top pods -n shop`의 사용량과 비교하세요. 가장 큰 요청량이 틀린 요청량이라는 법은 없습니다."
      - en: "One Deployment uses little of its CPU, and another little of its memory. With `kubectl set resources`, lower these requests to slightly above the usage."
        ko: "CPU를 조금만 쓰는 Deployment와 메모리를 조금만 쓰는 Deployment가 있습니다. `kubectl set resources`로 그 요청량을 사용량보다 조금 큰 값으로 낮추세요."
    explanation:
      en: "A request that is too low can overload a node, and one that is too high keeps pods off a node that has room. In production, base requests on the peaks of several days, not on one measurement."
      ko: "요청량이 너무 작으면 노드에 과부하가 걸릴 수 있고, 너무 크면 여유가 있는 노드에도 Pod가 들어가지 못합니다. 운영 환경에서는 한 번 잰 값이 아니라 며칠 동안의 최대 사용량을 보고 요청량을 정하세요."
    checks:
      - id: all-run
        title: {en: "All four applications are running on worker3", ko: "애플리케이션 네 개가 모두 worker3에서 실행된다"}
        # Hiding the symptom passes this check, so the next one has the points.
        points: 0
        eventually: 30s
        cel:
          cel: >-
            ['checkout', 'catalog', 'reviews', 'sessions'].all(app, pods.exists(p, p.metadata.labels.app == app
            && has(p.metadata.ownerReferences) && !has(p.metadata.deletionTimestamp)))
          objects:
            pods: &shop {kind: Pod, namespace: shop, labelSelector: app, fieldSelector: "spec.nodeName=worker3,status.phase=Running"}
        says:
          - en: >-
              These Deployments have no running pod on worker3: ${['checkout', 'catalog', 'reviews', 'sessions'].filter(app, !pods.exists(p,
              p.metadata.labels.app == app && has(p.metadata.ownerReferences) && !has(p.metadata.deletionTimestamp))).join(', ')}.
            ko: >-
              worker3에서 실행 중인 Pod가 없는 Deployment: ${['checkout', 'catalog', 'reviews', 'sessions'].filter(app, !pods.exists(p,
              p.metadata.labels.app == app && has(p.metadata.ownerReferences) && !has(p.metadata.deletionTimestamp))).join(', ')}
      - id: covered
        title: {en: "Each of them requests as much as it needs", ko: "각 애플리케이션이 필요한 만큼 요청한다"}
        points: 10
        after: [all-run]
        hint:
          en: "A pod that requests too little fits only on paper. checkout needs its original requests, and the others need at least what they use. `kubectl rollout undo` reverts a change."
          ko: "요청량을 필요한 것보다 줄이면 장부에서만 자리가 생깁니다. checkout에는 원래 요청량이, 나머지에는 사용량 이상이 필요합니다. 변경은 `kubectl rollout undo`로 되돌릴 수 있습니다."
        cel:
          cel: >-
            [['catalog', '1300m', '2600Mi'], ['reviews', '1000m', '500Mi'], ['sessions', '250m', '2000Mi'],
            ['checkout', '${short}' == 'memory' ? '200m' : '900m', '${short}' == 'cpu' ? '256Mi' : '2Gi']].all(need,
            pods.filter(p, p.metadata.labels.app == need[0] && !has(p.metadata.deletionTimestamp)).all(p,
            !quantity(p.spec.containers[0].resources.?requests.?cpu.orValue('0')).isLessThan(quantity(need[1]))
            && !quantity(p.spec.containers[0].resources.?requests.?memory.orValue('0')).isLessThan(quantity(need[2]))))
          objects:
            pods: *shop
        says:
          - when: >-
              pods.filter(p, p.metadata.labels.app == 'catalog').map(p, p.spec.containers[0].resources).exists(r,
              quantity(r.?requests.?cpu.orValue('0')).isLessThan(quantity('1300m')) || quantity(r.?requests.?memory.orValue('0')).isLessThan(quantity('2600Mi')))
            en: catalog requests less than it uses.
            ko: catalog의 요청량이 사용량보다 적습니다.
          - when: >-
              pods.filter(p, p.metadata.labels.app == 'reviews').map(p, p.spec.containers[0].resources).exists(r,
              quantity(r.?requests.?cpu.orValue('0')).isLessThan(quantity('1000m')) || quantity(r.?requests.?memory.orValue('0')).isLessThan(quantity('500Mi')))
            en: reviews requests less than it uses.
            ko: reviews의 요청량이 사용량보다 적습니다.
          - when: >-
              pods.filter(p, p.metadata.labels.app == 'sessions').map(p, p.spec.containers[0].resources).exists(r,
              quantity(r.?requests.?cpu.orValue('0')).isLessThan(quantity('250m')) || quantity(r.?requests.?memory.orValue('0')).isLessThan(quantity('2000Mi')))
            en: sessions requests less than it uses.
            ko: sessions의 요청량이 사용량보다 적습니다.
          - {en: checkout requests less than the load test found., ko: checkout의 요청량이 부하 테스트로 정한 값보다 적습니다.}
