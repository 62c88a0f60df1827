# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: filter-score-bind, number: "5.1"}
title: {en: "Filter, score, bind", ko: "필터링, 점수, 바인딩"}
minutes: 25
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
    checks:
      - id: placed
        points: 2
        # The events outlive the pod.
        all:
          - event: {reason: ScalingReplicaSet, regarding: deployment/web}
          - event: {reason: Scheduled, messageContains: default/web-}
      - id: filtered
        points: 2
        after: [placed]
        answer: {form: {type: object, resource: nodes}, equals: "'worker3'", penalty: 1}
      - id: worker1
        points: 3
        after: [placed]
        answer: {form: {type: number}, equals: "50", penalty: 2, freeTries: 2}
      - id: worker2
        points: 3
        after: [placed]
        answer: {form: {type: number}, equals: "25", penalty: 2, freeTries: 2}
  - id: repair
    checks:
      - id: honest
        points: 2
        hide: wanted
        has:
          of: deployment/video
          fields:
            spec:
              template:
                spec:
                  containers:
                    - &honest {resources: {requests: {cpu: {$atLeast: 3900m, $atMost: 4}}}}
      - id: quiet-worker
        points: 3
        after: [honest]
        all:
          - pods: {of: deployment/web, on: worker2, are: Running, count: {atLeast: 1}}
          - pods: {of: deployment/web, on: worker1, are: Running, count: 0}
          - pods: {of: deployment/video, on: worker1, are: Running, count: {atLeast: 1}, container: *honest}
  - id: your-turn
    setup:
      # Further replicas of web would take the room that the database leaves.
      - kubectl: scale deployment web --replicas=1
      - wait: 1s
      - kubectl: delete pod database --ignore-not-found --now
      - kubectl: uncordon worker3
      - apply: {file: shop.yaml}
      - wait: 2s
      - only: {short: cores}
        apply: setup/checkout-cores.yaml
      - only: {short: bytes}
        apply: setup/checkout-bytes.yaml
      - only: {short: both}
        apply: setup/checkout-both.yaml
      # kubectl top needs two measurements.
      - wait: 25s
    checks:
      - id: all-run
        points: 0
        all:
          - runs: {of: deployment/checkout -n shop, on: worker3}
          - runs: {of: deployment/catalog -n shop, on: worker3}
          - runs: {of: deployment/reviews -n shop, on: worker3}
          - runs: {of: deployment/sessions -n shop, on: worker3}
      - id: covered
        points: 10
        after: [all-run]
        hide: wanted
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
