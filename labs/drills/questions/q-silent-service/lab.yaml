# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-silent-service}
title: {en: A Service that does not answer, ko: 응답하지 않는 Service}
minutes: 6
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  images:
    shop/api: {serves: [{port: 8080, portFrom: PORT, paths: {"*": {body: ok}}}]}
variants:
  ns: {choice: [pharmacy, radiology, reception, wards]}
  app: {choice: [patients, schedule, results, referrals]}
  port: {integer: [8100, 8900]}
  v1: {choice: [a, b]}
  v2: {choice: [a, b, c]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: |
      create -n ${ns} -f -
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: ${app}}
      spec:
        replicas: 2
        selector: {matchLabels: {app: ${app}, tier: api}}
        template:
          metadata: {labels: {app: ${app}, tier: api}}
          spec:
            containers: [{name: api, image: shop/api, env: [{name: PORT, value: "${port}"}], ports: [{name: web, containerPort: ${port}}]}]
  - kubectl: expose deployment ${app} -n ${ns} --port=80 --target-port=web
  - {only: {v1: a}, kubectl: "set selector service ${app} -n ${ns} app=${app},tier=apis"}
  - {only: {v1: b}, kubectl: "set selector service ${app} -n ${ns} app=${app},tier=api,release=v2"}
  - {only: {v2: a}, patch: {kind: Service, namespace: "${ns}", name: "${app}", type: merge, patch: {spec: {ports: [{port: 80, targetPort: http}]}}}}
  - {only: {v2: b}, patch: {kind: Service, namespace: "${ns}", name: "${app}", type: merge, patch: {spec: {ports: [{port: 80, targetPort: 8080}]}}}}
  - only: {v2: c}
    patch: {kind: Service, namespace: "${ns}", name: "${app}", type: merge, patch: {spec: {ports: [{port: 80, targetPort: "${port}", protocol: UDP}]}}}
  - kubectl: run client -n ${ns} --image=busybox:1.36 -- sleep infinity
  - kubectl: rollout status deployment/${app} -n ${ns}
tasks:
  - id: question
    title: {en: A Service that does not answer, ko: 응답하지 않는 Service}
    mayChange: ["service/${app} -n ${ns}"]
    explanation:
      en: "The Service has two mistakes. Its selector must match the labels of the pods, `app=${app}` and `tier=api`, and its port 80 must lead over TCP to the container's port `web`, which is ${port}. Endpoints alone do not prove that a Service works, so test it from `client`."
      ko: "Service에 잘못된 곳이 두 군데 있습니다. 셀렉터는 Pod의 레이블 `app=${app}`, `tier=api`와 일치해야 하고, 80번 포트는 TCP로 컨테이너의 `web` 포트(${port})에 연결되어야 합니다. 엔드포인트가 있다고 해서 Service가 동작하는 것은 아니므로 `client`에서 테스트하세요."
    checks:
      - id: selects
        title: {en: The Service selects the Deployment's pods, ko: Service가 Deployment의 Pod를 선택한다}
        points: 3
        # New pods do not have labels that were added by hand.
        when: [{replacePods: "deployment/${app} -n ${ns}"}]
        runs: {of: "service/${app} -n ${ns}", ownedBy: "deployment/${app} -n ${ns}", pods: 2}
      - id: answers
        title: {en: The client gets an answer, ko: 클라이언트가 응답을 받는다}
        points: 3
        reach: {from: "pod/client -n ${ns}", to: "http://${app}", server: "deployment/${app} -n ${ns}", code: 200}
