# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-chart-inventory}
title: {en: Find a release, ko: 릴리스 찾기}
minutes: 6
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [east, north, uptown, coast]}
  other: {choice: [west, south, downtown, inland]}
  old: {choice: [site-b, site-h, site-n, site-t]}
  failed: {choice: [site-d, site-k, site-p, site-w]}
  book: {choice: [site-f, site-m, site-r, site-x]}
  room: {integer: [100, 899]}
setup:
  - node:
      name: controlplane
      command:
        - |
          set -e
          from='--repo https://charts.example.com --create-namespace'
          helm install ${old} nginx $from -n ${ns} --version 1.0.0 --set image.tag=1.28.0
          helm install ${old} nginx $from -n ${other} --set image.tag=1.27.0
          helm install ${failed} nginx $from -n ${other}
          helm upgrade ${failed} nginx $from -n ${other} --set service.type=Public || true
          helm install ${book} guestbook $from -n ${ns} --set 'greeting=Room ${room},redis.enabled=false'
          helm upgrade ${book} guestbook $from -n ${ns} --set "greeting=Room $((${room} + 37)),redis.enabled=false"
  - kubectl: rollout status deployment -n ${ns}
tasks:
  - id: question
    title: {en: Find a release, ko: 릴리스 찾기}
    checks:
      - id: failed
        title: {en: The release whose last upgrade failed, ko: 마지막 업그레이드가 실패한 릴리스}
        points: 1
        answer: {form: {type: text, shape: name}, equals: "'${failed}'", penalty: 1}
      - id: room
        title: {en: The number in the first greeting, ko: 첫 인사말에 있던 번호}
        points: 2
        answer: {form: {type: number}, equals: "int(${room})", penalty: 1}
      - id: removed
        title: {en: Only the release of the old chart is uninstalled, ko: 예전 차트의 릴리스만 제거되었다}
        points: 3
        all:
          - release: {name: "${old}", namespace: "${ns}", absent: true}
          - gone: deployment/${old}-nginx -n ${ns}
          - gone: service/${old}-nginx -n ${ns}
          - has: deployment/${old}-nginx -n ${other}
          - has: deployment/${failed}-nginx -n ${other}
          - has: deployment/${book}-web -n ${ns}
