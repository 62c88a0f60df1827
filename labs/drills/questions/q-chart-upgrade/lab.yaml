# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-chart-upgrade}
title: {en: Upgrade and roll back, ko: 업그레이드와 롤백}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [harbor, airport, railway, subway]}
  first: {choice: [arrivals, departures, lounge, parking]}
  second: {choice: [notices, feedback, visitors, crew]}
  port: {integer: [8100, 8900]}
  gate: {integer: [11, 99]}
  good: {integer: [1, 3]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: controlplane
      command:
        - |
          set -e
          mkdir /root/charts
          cd /root/charts
          for version in 1.0.0 1.1.0; do helm pull nginx --repo https://charts.example.com --version $version; done
          helm pull guestbook --repo https://charts.example.com
          from='--repo https://charts.example.com -n ${ns}'
          helm install ${first} nginx $from --version 1.0.0 --set replicaCount=2,service.port=${port}
          for revision in 1 2 3 4; do
            redis=true
            if [ $revision -gt ${good} ]; then redis=false; fi
            helm upgrade --install ${second} guestbook $from --set "greeting=Gate ${gate}$revision,redis.enabled=$redis"
          done
  - kubectl: rollout status deployment -n ${ns}
tasks:
  - id: question
    title: {en: Upgrade and roll back, ko: 업그레이드와 롤백}
    checks:
      - id: upgraded
        title: {en: The first release runs the new chart, ko: 첫 번째 릴리스가 새 차트로 실행된다}
        points: 1
        all:
          - release: {name: "${first}", namespace: "${ns}", chart: nginx, version: 1.1.0}
          - runs: deployment/${first}-nginx -n ${ns}
      - id: values
        title: {en: "It has its old values, and the new number of replicas", ko: 기존 값이 유지되고 레플리카 수만 바뀌었다}
        points: 2
        after: [upgraded]
        all:
          - release: {name: "${first}", namespace: "${ns}", values: {replicaCount: 3, service: {port: "${port}"}}}
          - runs: {of: "deployment/${first}-nginx -n ${ns}", pods: 3}
          - has: {of: "service/${first}-nginx -n ${ns}", fields: {spec: {ports: [{port: "${port}"}]}}}
      - id: returned
        title: {en: The second release is back at its last revision with Redis, ko: 두 번째 릴리스가 Redis가 있던 마지막 리비전으로 돌아갔다}
        points: 3
        all:
          - release: {name: "${second}", namespace: "${ns}", values: {greeting: "Gate ${gate}${good}", redis: {enabled: true}}}
          - has: {of: "configmap/${second}-page -n ${ns}", fields: {data: {index.html: {$contains: "Gate ${gate}${good}"}}}}
          - runs: deployment/${second}-redis -n ${ns}
