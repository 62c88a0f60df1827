# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-traffic-split}
title: {en: Split the traffic, ko: 트래픽 나누기}
minutes: 6
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  gatewayController: {}
  images:
    shop/web:1: {serves: [{port: 8080, paths: {"*": {body: "current\n"}}}]}
    shop/web:2: {serves: [{port: 8080, paths: {"*": {body: "next\n"}}}]}
variants:
  ns: {choice: [radio, podcasts, concerts, records]}
  app: {choice: [player, charts, playlists, lyrics]}
  share: {choice: [10, 20, 30, 40]}
  group: {choice: [staff, testers, preview, insiders]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create deployment ${app} -n ${ns} --image=shop/web:1
  - kubectl: create deployment ${app}-next -n ${ns} --image=shop/web:2
  - kubectl: expose deployment ${app} -n ${ns} --port=80 --target-port=8080
  - kubectl: expose deployment ${app}-next -n ${ns} --port=8080
  - kubectl: |
      create -n ${ns} -f -
      apiVersion: gateway.networking.k8s.io/v1
      kind: Gateway
      metadata: {name: edge}
      spec: {gatewayClassName: nginx, listeners: [{name: http, protocol: HTTP, port: 80}]}
      ---
      apiVersion: gateway.networking.k8s.io/v1
      kind: HTTPRoute
      metadata: {name: ${app}}
      spec: {parentRefs: [{name: edge}], rules: [{backendRefs: [{name: ${app}, port: 80}]}]}
  - kubectl: run client -n ${ns} --image=curlimages/curl --command -- sleep infinity
  - kubectl: wait --for=condition=Programmed gateway/edge -n ${ns}
  - kubectl: rollout status deployment -n ${ns}
tasks:
  - id: question
    title: {en: Split the traffic, ko: 트래픽 나누기}
    mayChange: ["HTTPRoute/${app} -n ${ns}"]
    checks:
      - id: group
        title: {en: Requests with the header reach only the new version, ko: 헤더가 있는 요청은 새 버전으로만 간다}
        points: 3
        trial:
          does: {en: We sent 50 requests with the header and 50 with another value., ko: 헤더가 있는 요청 50개와 값이 다른 요청 50개를 보내 보았습니다.}
          steps:
            - wait: 15s
            - kubectl: >-
                exec client -n ${ns} -- sh -c 'for group in ${group} others; do
                for i in $(seq 50); do curl -s -H "X-Group: $group" http://edge-nginx/; done > /tmp/$group; done; true'
          checks:
            - title: {en: Only the requests with the right value all reach the new version, ko: 값이 맞는 요청만 모두 새 버전으로 간다}
              exec: {in: &client "pod/client -n ${ns}", command: "grep -q current /tmp/others && grep -c next /tmp/${group}", output: {equals: "50"}}
              says: [{when: "output != ''", en: "${output} of the 50 requests with the right value reached the new version.", ko: "값이 맞는 요청 50개 중 ${output}개가 새 버전으로 갔습니다."}, {en: No request with another value reached the current version., ko: 값이 다른 요청이 현재 버전으로 하나도 가지 않았습니다.}]
      - id: split
        title: {en: The other requests are divided as required, ko: 나머지 요청이 요구한 비율로 나뉜다}
        points: 3
        trial:
          does: {en: We sent 100 requests without the header., ko: 헤더 없이 요청 100개를 보내 보았습니다.}
          steps:
            - wait: 15s
            - kubectl: exec client -n ${ns} -- sh -c 'for i in $(seq 100); do curl -s http://edge-nginx/; done > /tmp/answers; true'
          checks:
            - title: {en: Each version answers its share, ko: 각 버전이 자기 몫만큼 응답한다}
              exec:
                in: *client
                command: |
                  next=$(grep -c next /tmp/answers)
                  current=$(grep -c current /tmp/answers)
                  echo "current $current, next $next"
                  test $((next + current)) = 100 && test $next -ge $((${share} - 1)) && test $next -le $((${share} + 1))
              says: [{en: "Answers by version: ${output}", ko: "버전별 응답 수: ${output}"}]
