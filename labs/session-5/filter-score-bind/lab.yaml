# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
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
  preset: basic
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
  short: {choice: [cores, bytes, both]}
submission:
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
  - apply: {file: workloads.yaml}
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
        en: "Did you count what the pods request, rather than what they use? The new pod counts, too. If you have changed a request, use the original one."
        ko: "사용량이 아니라 요청량으로 계산했나요? 새 Pod의 요청량도 더해야 합니다. 요청량을 바꿨다면 원래 값으로 계산하세요."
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
        # The events outlive the pod.
        all:
          - event: {reason: ScalingReplicaSet, regarding: deployment/web}
          - event: {reason: Scheduled, messageContains: default/web-}
      - id: filtered
        title: {en: You know which worker is filtered out, ko: 필터링에서 탈락한 워커를 안다}
        points: 2
        after: [placed]
        answer: {form: {type: object, resource: nodes}, equals: "'worker3'", penalty: 1}
      - id: worker1
        title: {en: You worked out the score of worker1, ko: worker1의 점수를 계산했다}
        points: 3
        after: [placed]
        answer: {form: {type: number}, equals: "50", penalty: 2, freeTries: 2}
      - id: worker2
        title: {en: You worked out the score of worker2, ko: worker2의 점수를 계산했다}
        points: 3
        after: [placed]
        answer: {form: {type: number}, equals: "25", penalty: 2, freeTries: 2}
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
        has:
          of: deployment/video
          fields:
            spec:
              template:
                spec:
                  containers:
                    - &honest {resources: {requests: {cpu: {$atLeast: 3900m, $atMost: 4}}}}
      - id: quiet-worker
        title: {en: "web is running on the idle worker2, and video is running, too", ko: "web은 한가한 worker2에서 실행되고, video도 worker1에서 실행된다"}
        points: 3
        after: [honest]
        all:
          - pods: {of: deployment/web, on: worker2, are: Running, count: {atLeast: 1}}
          - pods: {of: deployment/web, on: worker1, are: Running, count: 0}
          - pods: {of: deployment/video, on: worker1, are: Running, count: {atLeast: 1}, container: *honest}
  - id: your-turn
    title: {en: "Your turn: make room without a new node", ko: "직접 해 보기: 노드를 늘리지 않고 자리 만들기"}
    setup:
      # Further replicas of web would take the room that the database leaves.
      - kubectl: scale deployment web --replicas=1
      - wait: 1s
      - kubectl: delete pod database --ignore-not-found --now
      - kubectl: uncordon worker3
      - apply: {file: shop.yaml}
      - wait: 2s
      - only: {short: cores}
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
      - only: {short: bytes}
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
        points: 0
        all:
          - runs: {of: deployment/checkout -n shop, on: worker3}
          - runs: {of: deployment/catalog -n shop, on: worker3}
          - runs: {of: deployment/reviews -n shop, on: worker3}
          - runs: {of: deployment/sessions -n shop, on: worker3}
      - id: covered
        title: {en: "Each of them requests as much as it needs", ko: "각 애플리케이션이 필요한 만큼 요청한다"}
        points: 10
        after: [all-run]
        all:
          - runs:
              of: deployment/catalog -n shop
              container: {resources: {requests: {cpu: {$atLeast: 1300m}, memory: {$atLeast: 2600Mi}}}}
          - runs:
              of: deployment/reviews -n shop
              container: {resources: {requests: {cpu: {$atLeast: 1000m}, memory: {$atLeast: 500Mi}}}}
          - runs:
              of: deployment/sessions -n shop
              container: {resources: {requests: {cpu: {$atLeast: 250m}, memory: {$atLeast: 2000Mi}}}}
          - cel:
              cel: >-
                checkout[0].spec.containers.exists(c,
                !quantity(c.resources.?requests.?cpu.orValue('0')).isLessThan(quantity('${short}' == 'bytes' ? '200m' : '900m'))
                && !quantity(c.resources.?requests.?memory.orValue('0')).isLessThan(quantity('${short}' == 'cores' ? '256Mi' : '2Gi')))
              objects: {checkout: pods -l app=checkout -n shop}
            says:
              - {en: checkout requests less than the load test found., ko: checkout의 요청량이 부하 테스트로 정한 값보다 적습니다.}
