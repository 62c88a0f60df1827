# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-ingress-to-gateway}
title: {en: From an Ingress to a Gateway, ko: Ingress에서 Gateway로}
minutes: 8
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  ingressController: {}
  gatewayController: {}
  images:
    shop/web: {serves: [{port: 8080, paths: {"*": {script: 'echo "Hello from $HOSTNAME"'}}}]}
variants:
  ns: {choice: [museum, aquarium, planetarium, zoo]}
  host: {choice: [visit, explore, tours, guide]}
  app: {choice: [tickets, events, members, exhibits]}
  port: {integer: [8100, 8900]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create deployment home -n ${ns} --image=shop/web
  - kubectl: create deployment ${app} -n ${ns} --image=shop/web
  - kubectl: expose deployment home -n ${ns} --port=80 --target-port=8080
  - kubectl: expose deployment ${app} -n ${ns} --port=${port} --target-port=8080
  - kubectl: >-
      create ingress site -n ${ns} --class=nginx --rule='${host}.example.com/${app}*=${app}:${port}'
      --rule='${host}.example.com/status=${app}:${port}' --rule='${host}.example.com/*=home:80'
  - kubectl: run client -n ${ns} --image=curlimages/curl --command -- sleep infinity
  - kubectl: rollout status deployment -n ${ns}
tasks:
  - id: question
    title: {en: From an Ingress to a Gateway, ko: Ingress에서 Gateway로}
    mayChange: ["ingress/site -n ${ns}"]
    checks:
      - id: served
        title: {en: The Gateway serves the host through the route, ko: Gateway가 라우트를 통해 호스트의 요청을 처리한다}
        points: 2
        all:
          - has: HTTPRoute/site -n ${ns}
          - reach: {from: &client "pod/client -n ${ns}", to: "http://site-nginx/about", host: &host "${host}.example.com", server: &home "deployment/home -n ${ns}"}
      - id: paths
        title: {en: All paths lead where they did before, ko: 모든 경로가 이전과 같은 곳으로 연결된다}
        points: 2
        after: [served]
        all:
          - reach: {from: *client, to: "http://site-nginx/${app}", host: *host, server: &app "deployment/${app} -n ${ns}"}
          - reach: {from: *client, to: "http://site-nginx/${app}/7", host: *host, server: *app}
          - reach: {from: *client, to: "http://site-nginx/status", host: *host, server: *app}
          - reach: {from: *client, to: "http://site-nginx/status/7", host: *host, server: *home}
      - id: host
        title: {en: Other hosts are not served, ko: 다른 호스트의 요청은 처리하지 않는다}
        points: 1
        after: [served]
        reach: {from: *client, to: "http://site-nginx/", host: other.example.com, code: 404}
      - id: retired
        title: {en: The Ingress is gone, ko: Ingress가 삭제되었다}
        points: 1
        after: [served]
        gone: ingress/site -n ${ns}
