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
    puzzle: true
    mayChange: ["service/${app} -n ${ns}"]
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
