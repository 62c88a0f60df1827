# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: filter-score-bind, number: "5.1"}
title: {en: "Filter, score, bind", ko: "필터링, 점수, 바인딩"}
minutes: 15
objectives:
  - en: You can work out which node the scheduler chooses for a pod.
    ko: 스케줄러가 Pod를 어느 노드에 배정할지 직접 계산할 수 있습니다.
  - en: You can explain why the scheduler may put a pod on the busiest machine.
    ko: 스케줄러가 왜 가장 바쁜 머신에 Pod를 배정하기도 하는지 설명할 수 있습니다.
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
submission: {allow: [create, delete, patch, scale, fault, heal, stop, start, wait, fastForward, answer]}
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
        en: "The web Deployment has no replicas yet: kubectl scale deployment web --replicas=1"
        ko: "Deployment web에는 아직 레플리카가 없습니다: kubectl scale deployment web --replicas=1"
      - afterFailed: filtered
        en: "Add up what the pods on each worker request. Which worker has less than 1 of its 4 CPUs left?"
        ko: "워커마다 Pod들이 요청한 CPU를 더해 보세요. CPU 4개 가운데 남은 것이 1개가 안 되는 워커는 어디인가요?"
      - afterFailed: worker1
        en: "Did you count what the pods request, rather than what they use? The new pod counts, too."
        ko: "사용량이 아니라 요청량으로 계산했나요? 새 Pod의 요청량도 더해야 합니다."
      - afterFailed: worker1
        en: "video requests 1 CPU and web requests 1 more, so 2 of the 4 CPUs are left, which is 50%. Do the same for the memory."
        ko: "video가 CPU 1개, web이 1개를 요청하므로 4개 가운데 2개, 즉 50%가 남습니다. 메모리도 똑같이 계산하세요."
      - afterFailed: worker2
        en: "report requests 2 CPUs and web requests 1 more, so 1 of the 4 CPUs is left. What percentage is that? Do the same for the memory."
        ko: "report가 2 CPU, web이 1 CPU를 요청하므로 4 CPU 가운데 1 CPU가 남습니다. 몇 퍼센트인가요? 메모리도 똑같이 계산하세요."
    checks:
      - id: placed
        title: {en: The scheduler has placed the web pod, ko: 스케줄러가 web의 Pod를 배정했다}
        points: 2
        eventually: 30s
        cel:
          cel: "pods.exists(p, has(p.spec.nodeName) && p.status.phase == 'Running')"
          objects: {pods: {kind: Pod, labelSelector: app=web}}
      - id: filtered
        title: {en: You know which worker is filtered out, ko: 필터링에서 탈락한 워커를 안다}
        points: 2
        answer: {id: filtered, equals: "'worker3'"}
      - id: worker1
        title: {en: You worked out the score of worker1, ko: worker1의 점수를 계산했다}
        points: 3
        answer: {id: worker1, equals: "50"}
      - id: worker2
        title: {en: You worked out the score of worker2, ko: worker2의 점수를 계산했다}
        points: 3
        answer: {id: worker2, equals: "25"}
  - id: repair
    title: {en: Tell the scheduler the truth, ko: 스케줄러에게 사실대로 알리기}
    hints:
      - afterFailed: honest
        en: "`kubectl top pods` shows how much video uses. Its Deployment should request about as much: kubectl set resources deployment video --requests=cpu=3900m"
        ko: "video가 실제로 쓰는 양은 kubectl top pods에 나옵니다. Deployment가 그만큼 요청해야 합니다: kubectl set resources deployment video --requests=cpu=3900m"
      - afterFailed: quiet-worker
        en: "If the video pod is Pending, web is still taking up its room on worker1. Scale web to 0, and back to 1 once video is running."
        ko: "video의 Pod가 Pending인가요? 그렇다면 web이 아직 worker1의 자리를 차지하고 있습니다. web을 0으로 줄였다가, video가 실행되면 다시 1로 늘리세요."
    checks:
      - id: honest
        title: {en: The video Deployment requests as much CPU as it uses, ko: Deployment video가 실제로 쓰는 만큼의 CPU를 요청한다}
        points: 2
        cel:
          cel: "video != null && has(video.spec.template.spec.containers[0].resources.requests) && video.spec.template.spec.containers[0].resources.requests.cpu.matches('^(3[5-9][0-9][0-9]m|3[.][5-9][0-9]*|4|4000m)$')"
          objects: {video: {kind: Deployment, name: video}}
      - id: quiet-worker
        title: {en: "web is running on the idle worker2, and video is running, too", ko: "web은 한가한 worker2에서 실행되고, video도 worker1에서 실행된다"}
        points: 3
        after: [honest]
        eventually: 60s
        cel:
          cel: "video.exists(p, p.status.phase == 'Running' && !has(p.metadata.deletionTimestamp)) && web.exists(p, p.status.phase == 'Running' && p.spec.nodeName == 'worker2')"
          objects:
            video: {kind: Pod, labelSelector: app=video}
            web: {kind: Pod, labelSelector: app=web}
