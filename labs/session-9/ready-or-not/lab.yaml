# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: ready-or-not, number: "9.3"}
title: {en: Ready or not, ko: 준비되었는지 확인하기}
minutes: 25
picture: application
objectives:
  - en: You can add readiness, liveness and startup probes, and say what the failure of each one causes.
    ko: readiness, liveness, startup 프로브를 추가하고, 각각이 실패하면 무슨 일이 생기는지 설명할 수 있습니다.
  - en: You can recognize and repair a probe that harms a healthy program.
    ko: 정상인 프로그램에 해를 끼치는 프로브를 알아보고 고칠 수 있습니다.
cluster:
  preset: standard
  nodes: {count: 1}
  images:
    cafe/menu:
      logs: [listening on port 8080, loading the dishes]
      serves:
        - port: 8080
          paths:
            /: &page {code: 503, script: "test ! -e /tmp/stuck", then: {after: 20s, code: 200}}
            /ready: *page
            /healthz: {script: "test ! -e /tmp/stuck"}
    cafe/archive:
      logs: [reading all receipts before opening port 8080]
      serves: [{port: 8080, opensAfter: 40s, paths: {/healthz: {body: ok}}}]
    cafe/orders:
      logs: ["port 8080 opens in 15 seconds, with /healthz and /ready"]
      serves:
        - port: 8080
          opensAfter: 15s
          paths:
            /ready: {code: 503, then: {after: 30s, code: 200}}
            /healthz: {body: ok}
variants:
  probe: {choice: [readiness, liveness, startup]}
setup:
  - kubectl: run client --image=curlimages/curl -- sleep infinity
  - kubectl: create deployment menu --image=cafe/menu
  - kubectl: expose deployment menu --port=80 --target-port=8080
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: archive}
        spec:
          replicas: 0
          selector: {matchLabels: {app: archive}}
          template:
            metadata: {labels: {app: archive}}
            spec:
              containers:
                - name: archive
                  image: cafe/archive
                  livenessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 5}
  - wait: 25s
tasks:
  - id: readiness
    title: {en: Wait until it is ready, ko: 준비될 때까지 기다리기}
    hints:
      - en: "readinessProbe belongs to the container, with the same indentation as image. The path is /ready, and the port is the container's 8080, not the Service's 80."
        ko: "readinessProbe는 컨테이너에 속하므로 image와 같은 깊이로 들여 씁니다. 경로는 /ready이고, 포트는 Service의 80이 아니라 컨테이너의 8080입니다."
    checks:
      - id: probed
        title: {en: The pods of menu have a readiness probe and pass it, ko: menu의 Pod에 readiness 프로브가 있고 그것을 통과한다}
        points: 1
        eventually: 2m
        runs: {of: deployment/menu, image: cafe/menu, container: {readinessProbe: {$not: null}}}
      - id: served
        title: {en: No request fails while a new pod loads, ko: 새 Pod가 메뉴를 읽는 동안 실패하는 요청이 없다}
        points: 3
        after: [probed]
        when: [{kubectl: rollout restart deployment menu}, {wait: 5s}]
        always: 10s
        reach: {from: pod/client, to: "http://menu"}
  - id: liveness
    title: {en: Restart it when it is stuck, ko: 멈추면 재시작하기}
    hints:
      - en: "Add livenessProbe beside readinessProbe, with the path /healthz. /ready fails while the menu loads, so the kubelet could kill a healthy container."
        ko: "readinessProbe 옆에 경로가 /healthz인 livenessProbe를 추가하세요. /ready는 메뉴를 읽는 동안 실패하므로 kubelet이 정상인 컨테이너를 죽일 수 있습니다."
    checks:
      - id: probed
        title: {en: The pods of menu have both probes and are ready, ko: menu의 Pod에 두 프로브가 모두 있고 Pod가 준비되었다}
        points: 1
        eventually: 2m
        runs:
          of: deployment/menu
          container: {readinessProbe: {$not: null}, livenessProbe: {$not: null}}
      - id: restarted
        title: {en: "A stuck container is restarted within a minute, and a healthy one is not", ko: 멈춘 컨테이너는 1분 안에 재시작되고 정상인 컨테이너는 재시작되지 않는다}
        points: 3
        after: [probed]
        of: deployment/menu
        all:
          - {when: [{wait: 30s}], pods: {are: Restarted, count: 0}}
          - {when: [hang], eventually: 60s, pods: {are: Restarted}}
  - id: startup
    title: {en: Give it time to start, ko: 시작할 시간 주기}
    hints:
      - afterFailed: starts
        en: "Add a startupProbe with the same request as the liveness probe. periodSeconds times failureThreshold must be well above 40 seconds."
        ko: "liveness 프로브와 같은 요청을 보내는 startupProbe를 추가하세요. periodSeconds와 failureThreshold의 곱이 40초보다 넉넉히 커야 합니다."
      - afterFailed: guarded
        en: "Leave the liveness probe as it was: every 5 seconds, with a failureThreshold of 3."
        ko: "liveness 프로브는 원래대로 두세요. 주기는 5초, failureThreshold는 3입니다."
    checks:
      - id: starts
        title: {en: The archive finishes its start and answers, ko: archive가 시작을 마치고 응답한다}
        points: 2
        eventually: 2m
        all:
          - runs: {of: deployment/archive, image: cafe/archive}
          - reach: {from: pod/client, to: ":8080", server: deployment/archive}
      - id: guarded
        title: {en: "If it hangs later, it is restarted within 30 seconds", ko: 나중에 멈추면 30초 안에 재시작된다}
        points: 2
        after: [starts]
        when: [{wait: 60s}, hang]
        eventually: 30s
        pods: {of: deployment/archive, are: Restarted}
  - id: your-turn
    title: {en: "Your turn: find the bad probe", ko: "직접 해 보기: 잘못된 프로브 찾기"}
    setup:
      - apply:
          manifest:
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: orders}
            spec:
              replicas: 0
              selector: {matchLabels: {app: orders}}
              template:
                metadata: {labels: {app: orders}}
                spec:
                  containers:
                    - name: orders
                      image: cafe/orders
                      startupProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 3, failureThreshold: 20}
                      readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 5}
                      livenessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 3}
      - only: {probe: readiness}
        patch: {kind: Deployment, name: orders, patch: {spec: {template: {spec: {containers: [{name: orders, readinessProbe: {httpGet: {port: 80}}}]}}}}}
      - only: {probe: liveness}
        patch: {kind: Deployment, name: orders, patch: {spec: {template: {spec: {containers: [{name: orders, livenessProbe: {httpGet: {path: /health}}}]}}}}}
      - only: {probe: startup}
        patch: {kind: Deployment, name: orders, patch: {spec: {template: {spec: {containers: [{name: orders, startupProbe: {failureThreshold: 2}}]}}}}}
      - kubectl: scale deployment orders --replicas=1
      - wait: 30s
    hints:
      - afterFailed: ready
        en: "Does RESTARTS grow in `kubectl get pods`? If so, the liveness or the startup probe is at fault. If not, it is the readiness probe."
        ko: "`kubectl get pods`의 RESTARTS가 늘어나나요? 그렇다면 liveness나 startup 프로브가, 아니라면 readiness 프로브가 문제입니다."
      - untilPassed: ready
        en: "`kubectl describe pod -l app=orders` shows the probes and their failures. Compare their ports, paths and times with `kubectl logs deployment/orders`."
        ko: "`kubectl describe pod -l app=orders`에 프로브와 실패 기록이 나옵니다. 포트, 경로, 시간을 `kubectl logs deployment/orders`와 비교하세요."
      - afterFailed: guarded
        en: "Correct the probe instead of removing it. The readiness probe should ask for /ready, and the liveness probe for /healthz."
        ko: "프로브를 없애지 말고 고치세요. readiness 프로브는 /ready를, liveness 프로브는 /healthz를 요청해야 합니다."
    explanation:
      en: "The program was healthy, and its ${probe} probe was wrong. The kubelet cannot tell the difference: it knows only the result of the probe."
      ko: "프로그램은 정상이었고 ${probe} 프로브가 잘못되어 있었습니다. kubelet은 프로브의 결과만 알기 때문에 둘을 구별하지 못합니다."
    checks:
      - id: ready
        title: {en: The pod of orders is ready and answers, ko: orders의 Pod가 준비되었고 응답한다}
        points: 4
        eventually: 2m
        all:
          - runs: {of: deployment/orders, image: cafe/orders}
          - exec: {in: deployment/orders, command: "wget -qO- http://localhost:8080/ready"}
      - id: guarded
        title: {en: "It is ready only when it can take orders, and is restarted only if it hangs", ko: "주문을 받을 수 있을 때만 준비 상태가 되고, 멈췄을 때만 재시작된다"}
        points: 4
        after: [ready]
        of: deployment/orders
        all:
          # A copy starts the containers again, and waits only until they are ready. /ready also fails after a restart.
          - {when: [{wait: 1s}], always: 30s, exec: {in: deployment/orders, command: "wget -qO- http://localhost:8080/ready"}}
          - {when: [hang], eventually: 60s, pods: {are: Restarted}}
