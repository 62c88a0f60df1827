# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: scale-on-metrics, number: "4.8"}
title: {en: "Scale on metrics", ko: "메트릭으로 오토스케일링하기"}
minutes: 25
picture: application
objectives:
  - en: "You can follow a measurement from the kubelet to kubectl top and the autoscaler."
    ko: "측정값이 kubelet에서 kubectl top과 오토스케일러까지 가는 경로를 따라갈 수 있습니다."
  - en: "You can work out how many replicas an autoscaler will choose, and find out why it does not act."
    ko: "오토스케일러가 정할 레플리카 수를 계산하고, 동작하지 않을 때 원인을 찾을 수 있습니다."
  - en: "You can read a component's /metrics to find a problem that no object shows."
    ko: "오브젝트에는 드러나지 않는 문제를 컴포넌트의 /metrics에서 찾을 수 있습니다."
cluster:
  preset: basic
  nodes: {count: 1, cpu: "16"}
  metricsServer: {}
  images:
    "shop:sale": {uses: {cpu: "0", sharedCpu: 840m, memory: 64Mi}}
    "log-agent:1": {uses: {cpu: 1m}}
variants:
  rejected: {integer: [7, 19]}
  cause: {choice: [request, target, server]}
submission:
  continues: ["13820175998849525244"]
setup:
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          replicas: 2
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              containers: [{name: web, image: "shop:sale", resources: {requests: {cpu: 250m}}}]
  - kubectl: expose deployment web --port=80
  # The metrics server has to become ready, and to measure twice.
  - wait: 50s
tasks:
  - id: measure
    title: {en: "Measure the load", ko: "부하 측정하기"}
    hints:
      - en: "You need two numbers for one pod: its usage from `kubectl top pods`, and its request from `kubectl describe deployment web`."
        ko: "Pod 하나에 대한 숫자 두 개가 필요합니다. 사용량은 `kubectl top pods`에, 요청량은 `kubectl describe deployment web`에 나옵니다."
      - en: "Divide the usage by the request, and multiply by 100. The result can exceed 100. The question is about the original two replicas."
        ko: "사용량을 요청량으로 나누고 100을 곱하세요. 100을 넘을 수도 있습니다. 처음처럼 레플리카가 두 개일 때의 값을 묻는 것입니다."
    checks:
      - id: utilization
        title: {en: "You worked out the CPU utilization of a web pod", ko: "web Pod의 CPU 사용률을 계산했다"}
        points: 4
        answer: {form: {type: number, unit: percent}, equals: "168", tolerance: 2, penalty: 2, freeTries: 3}
  - id: autoscale
    title: {en: "Let a controller choose the replicas", ko: "레플리카 수를 컨트롤러에 맡기기"}
    hints:
      - en: "`kubectl autoscale --help` lists the flags. The autoscaler needs a few rounds, so run `labkit clock +1m` afterwards."
        ko: "플래그는 `kubectl autoscale --help`에 나옵니다. 몇 차례에 걸쳐 조정하므로 만든 뒤에 `labkit clock +1m`을 실행하세요."
      - en: "`labkit task --commands` shows the command. If an autoscaler with other values exists, delete it first."
        ko: "명령은 `labkit task --commands`에 나옵니다. 값이 다른 오토스케일러가 이미 있다면 먼저 지우세요."
    checks:
      - id: specified
        title: {en: "web has an autoscaler with 2 to 10 replicas and a target of 60% CPU", ko: "web에 레플리카 2~10개, 목표 CPU 60%인 오토스케일러가 있다"}
        points: 0
        has:
          of: hpa
          count: {atLeast: 1}
          fields:
            spec:
              scaleTargetRef: {name: web}
              minReplicas: 2
              maxReplicas: 10
              metrics: &target
                - $oneOf:
                    - resource: {name: cpu, target: {averageUtilization: 60}}
                    - containerResource: {name: cpu, container: {$not: logs}, target: {averageUtilization: 60}}
      - id: same-request
        title: {en: "web requests as much CPU as before", ko: "web의 CPU 요청량이 처음과 같다"}
        points: 0
        has: {of: deployment/web, fields: {spec: {template: {spec: {containers: [{resources: {requests: {cpu: 250m}}}]}}}}}
      - id: chain
        title: {en: "The autoscaler has scaled web, and the other controllers have followed", ko: "오토스케일러가 web을 늘렸고 다른 컨트롤러들이 뒤따랐다"}
        points: 3
        after: [specified, same-request]
        eventually: 60s
        trace:
          order:
            - {from: controllerManager/0, kind: GET, text: /apis/metrics.k8s.io/v1beta1/namespaces/default/pods}
            - {from: controllerManager/0, kind: PUT, text: /deployments/web/scale}
            - {to: controllerManager/0, kind: MODIFIED, text: deployments.apps default/web}
            - {from: controllerManager/0, kind: PUT, text: /replicasets/web}
            - {to: controllerManager/0, kind: MODIFIED, text: replicasets.apps default/web}
            - {from: controllerManager/0, kind: POST, text: /pods (replicaset-controller)}
            - {to: controllerManager/0, kind: MODIFIED, text: pods default/web}
            - {from: controllerManager/0, kind: PUT, text: /endpointslices/web}
        says:
          - en: "The autoscaler has not added a pod yet. If you have scaled web by hand, scale it back to 2."
            ko: "오토스케일러가 아직 Pod를 늘리지 않았습니다. web을 직접 늘렸다면 2개로 되돌리세요."
      - id: on-target
        title: {en: "The utilization is near 60%", ko: "사용률이 60% 안팎이다"}
        points: 3
        after: [chain]
        eventually: 90s
        has:
          of: hpa
          count: {atLeast: 1}
          fields: &on-target
            spec: {scaleTargetRef: {name: {$oneOf: [web, checkout]}}}
            status:
              currentMetrics:
                - $oneOf:
                    - resource: {name: cpu, current: {averageUtilization: {$atMost: 66}}}
                    - containerResource: {name: cpu, current: {averageUtilization: {$atMost: 66}}}
  - id: monitor
    title: {en: "Find what the dashboard does not show", ko: "대시보드에 나오지 않는 것 찾기"}
    setup:
      # The price import. Its names are invalid.
      - kubectl: run price-import --image=bitnami/kubectl --command -- sleep infinity
      - kubectl: wait --for=condition=Ready pod/price-import --timeout=2m
      - exec:
          pod: price-import
          command: [sh, -c, "for n in $(seq ${rejected}); do kubectl create configmap prices_$n || true; done"]
      - delete: {kind: Pod, name: price-import, gracePeriodSeconds: 0}
    hints:
      - en: "Filter the lines of apiserver_request_total by their labels. Creating an object is a POST, and codes from 400 upward are errors."
        ko: "apiserver_request_total의 줄을 레이블로 걸러 보세요. 오브젝트 생성은 POST이고, 코드가 400 이상이면 오류입니다."
      - en: "Find the line for configmaps with the code 422, which means that the object was invalid. The answer is the number at its end. If you have restarted the API server, its counters are gone: run `labkit reset --task`."
        ko: "configmaps의 줄 가운데 오브젝트가 유효하지 않다는 뜻인 코드 422를 찾으세요. 줄 끝의 숫자가 답입니다. API 서버를 재시작했다면 카운터가 사라졌으니 `labkit reset --task`를 실행하세요."
    checks:
      - id: rejected
        title: {en: "You counted the rejected ConfigMaps", ko: "거부된 ConfigMap의 수를 찾았다"}
        points: 5
        answer: {form: {type: number}, equals: "int(${rejected})", penalty: 3, freeTries: 2}
  - id: your-turn
    title: {en: "Your turn: an autoscaler that does nothing", ko: "직접 해 보기: 움직이지 않는 오토스케일러"}
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: store}}}
      - only: {cause: [target, server]}
        apply:
          manifest:
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: checkout, namespace: store}
            spec:
              selector: {matchLabels: {app: checkout}}
              template:
                metadata: {labels: {app: checkout}}
                spec:
                  containers:
                    - {name: checkout, image: "shop:sale", resources: {requests: {cpu: 250m}}}
                    - {name: logs, image: "log-agent:1", resources: {requests: {cpu: 10m}}}
      - only: {cause: request}
        apply:
          manifest:
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: checkout, namespace: store}
            spec:
              selector: {matchLabels: {app: checkout}}
              template:
                metadata: {labels: {app: checkout}}
                spec:
                  containers:
                    - {name: checkout, image: "shop:sale", resources: {requests: {cpu: 250m}}}
                    - {name: logs, image: "log-agent:1"}
      - only: {cause: server}
        kubectl: set selector service metrics-server -n kube-system app=metrics-server
      - wait: 20s
      - kubectl: autoscale deployment checkout -n store --min=1 --max=10 --cpu=60%
      - only: {cause: target}
        kubectl: patch hpa checkout -n store -p '{"spec":{"scaleTargetRef":{"kind":"StatefulSet"}}}'
      - wait: 20s
    hints:
      - en: "An autoscaler needs a workload, its usage and its requests. Its conditions say which of them it cannot get."
        ko: "오토스케일러에는 대상 워크로드, 사용량, 요청량이 필요합니다. 무엇을 얻지 못했는지는 컨디션에 나옵니다."
      - en: "Run `kubectl describe hpa -n store` and `kubectl top pods -n store --containers`. If top fails too, follow the APIService v1beta1.metrics.k8s.io to its Service and its pod."
        ko: "`kubectl describe hpa -n store`와 `kubectl top pods -n store --containers`를 실행하세요. top도 실패한다면 APIService v1beta1.metrics.k8s.io에서 Service와 Pod까지 따라가 보세요."
      - en: "One of these is not true: scaleTargetRef has the right kind and name; every container has a CPU request; the selector of the metrics-server Service in kube-system matches its pod. Correct it, and run `labkit clock +2m`."
        ko: "세 가지를 확인하세요. scaleTargetRef의 kind와 name이 맞나요? 모든 컨테이너에 CPU 요청량이 있나요? kube-system에 있는 Service metrics-server의 셀렉터가 Pod와 맞나요? 고친 뒤 `labkit clock +2m`을 실행하세요."
    explanation:
      en: "An autoscaler that cannot get its workload, any usage, or the requests that its metric needs leaves the replicas as they are. The cause can be as small as a wrong name, a metrics Service without endpoints, or one container without a CPU request. The pods look healthy, so nobody notices until the load rises. Alert on the conditions AbleToScale and ScalingActive."
      ko: "오토스케일러는 대상 워크로드나 사용량, 또는 메트릭 계산에 필요한 요청량을 얻지 못하면 레플리카 수를 그대로 둡니다. 잘못 적은 이름, 엔드포인트가 없는 메트릭 Service, CPU 요청량이 없는 컨테이너 하나처럼 작은 원인으로도 그렇게 됩니다. Pod는 멀쩡해 보이므로 부하가 늘 때까지 아무도 모릅니다. AbleToScale과 ScalingActive 컨디션에 알람을 걸어 두세요."
    checks:
      - id: scaled
        title: {en: "checkout has several pods, and a working autoscaler", ko: "checkout의 Pod가 여러 개이고 오토스케일러가 동작한다"}
        points: 6
        eventually: 2m
        all:
          - pods: {of: deployment/checkout -n store, are: Ready, count: {atLeast: 3}}
          - has:
              of: hpa -n store
              count: {atLeast: 1}
              fields:
                spec: {scaleTargetRef: {name: checkout}, metrics: *target}
                status: {conditions: [{type: ScalingActive, status: "True"}]}
          - pods:
              of: deployment/checkout -n store
              fields:
                spec:
                  resources: &modest {$not: {requests: {cpu: {$atLeast: 501m}}}}
                  containers:
                    - {image: "shop:sale", resources: *modest}
                    - {image: "log-agent:1", resources: *modest}
      - id: relieved
        title: {en: "The utilization is down to the target of 60%", ko: "사용률을 목표인 60%까지 낮췄다"}
        points: 4
        after: [scaled]
        eventually: 2m
        has: {of: hpa -n store, count: {atLeast: 1}, fields: *on-target}
