# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-outside-access}
title: {en: Access from outside, ko: 외부에서 접속하기}
minutes: 5
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [arena, league, derby, regatta]}
  app: {choice: [scores, lineup, fixtures, standings]}
  port: {integer: [30100, 32700]}
  seconds: {choice: [600, 900, 1800, 2700]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27 --replicas=2
  - kubectl: expose deployment ${app} -n ${ns} --port=8080 --target-port=80
  - kubectl: rollout status deployment/${app} -n ${ns}
tasks:
  - id: question
    title: {en: Access from outside, ko: 외부에서 접속하기}
    mayChange: ["service/${app} -n ${ns}"]
    checks:
      - id: open
        title: {en: The application answers on the node port, ko: 애플리케이션이 노드 포트에서 응답한다}
        points: 3
        all:
          - has: {of: "service/${app} -n ${ns}", fields: {spec: {ports: [{port: 8080, nodePort: "${port}"}]}}}
          - reach: {from: node/controlplane, to: "http://10.0.0.11:${port}", server: "deployment/${app} -n ${ns}", code: 200}
      - id: source
        title: {en: The pods see the addresses of outside clients, ko: Pod가 외부 클라이언트의 주소를 그대로 본다}
        points: 1
        has: {of: "service/${app} -n ${ns}", fields: {spec: {externalTrafficPolicy: Local}}}
      - id: sticky
        title: {en: A client stays with one pod for the required time, ko: 클라이언트가 요구한 시간 동안 같은 Pod에 연결된다}
        points: 2
        has:
          of: service/${app} -n ${ns}
          fields: {spec: {sessionAffinity: ClientIP, sessionAffinityConfig: {clientIP: {timeoutSeconds: "${seconds}"}}}}
