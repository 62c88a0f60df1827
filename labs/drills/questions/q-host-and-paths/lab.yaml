# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-host-and-paths}
title: {en: A host and its paths, ko: 호스트와 경로}
minutes: 6
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  ingressController: {}
  images:
    shop/web: {serves: [{port: 8080, paths: {"*": {script: 'echo "Hello from $HOSTNAME"'}}}]}
variants:
  ns: {choice: [school, academy, college, seminar]}
  host: {choice: [learn, courses, study, classes]}
  app: {choice: [grades, lessons, videos, quizzes]}
  port: {integer: [8100, 8900]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create deployment home -n ${ns} --image=shop/web
  - kubectl: create deployment ${app} -n ${ns} --image=shop/web
  - kubectl: expose deployment home -n ${ns} --port=80 --target-port=8080
  - kubectl: expose deployment ${app} -n ${ns} --port=${port} --target-port=8080
  - kubectl: run client -n ${ns} --image=busybox:1.36 -- sleep infinity
  - kubectl: rollout status deployment -n ${ns}
tasks:
  - id: question
    title: {en: A host and its paths, ko: 호스트와 경로}
    mayChange: []
    checks:
      - id: path
        title: {en: The path and everything below it lead to the application, ko: 경로와 그 하위 경로가 애플리케이션으로 연결된다}
        points: 3
        all:
          - has: ingress/${host} -n ${ns}
          - reach:
              from: &client pod/client -n ${ns}
              to: http://ingress-nginx-controller.ingress-nginx/${app}
              host: &host ${host}.example.com
              server: deployment/${app} -n ${ns}
          - reach: {from: *client, to: "http://ingress-nginx-controller.ingress-nginx/${app}/7", host: *host, server: "deployment/${app} -n ${ns}"}
      - id: rest
        title: {en: Other paths lead to home, ko: 나머지 경로는 home으로 연결된다}
        points: 2
        all:
          - has: ingress/${host} -n ${ns}
          - reach: {from: *client, to: "http://ingress-nginx-controller.ingress-nginx/", host: *host, server: "deployment/home -n ${ns}"}
          - reach: {from: *client, to: "http://ingress-nginx-controller.ingress-nginx/about", host: *host, server: "deployment/home -n ${ns}"}
      - id: host
        title: {en: Other hosts are not served, ko: 다른 호스트의 요청은 처리하지 않는다}
        points: 1
        after: [rest]
        reach: {from: *client, to: "http://ingress-nginx-controller.ingress-nginx/", host: other.example.com, code: 404}
