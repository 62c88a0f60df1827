# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-second-container}
title: {en: A second container, ko: 두 번째 컨테이너}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [station, airport, stadium, museum]}
  app: {choice: [board, signage, kiosk, notices]}
  helper: {choice: [writer, updater, refresher, publisher]}
  word: {choice: [boarding, delayed, open, closed]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27
  - kubectl: rollout status deployment/${app} -n ${ns}
tasks:
  - id: question
    title: {en: A second container, ko: 두 번째 컨테이너}
    checks:
      - id: added
        title: {en: The pod runs with the second container, ko: Pod가 두 번째 컨테이너와 함께 실행된다}
        points: 2
        runs: {of: "deployment/${app} -n ${ns}", image: "busybox:1.36", container: {name: "${helper}"}}
      - id: first
        title: {en: "It starts before nginx, and keeps running", ko: nginx보다 먼저 시작하고 계속 실행된다}
        points: 2
        runs: {of: "deployment/${app} -n ${ns}", fields: {spec: {initContainers: [{name: "${helper}", restartPolicy: Always}]}}}
      - id: shared
        title: {en: nginx gets the page through an emptyDir volume, ko: nginx가 emptyDir 볼륨으로 페이지를 받는다}
        points: 2
        after: [added]
        all:
          - runs: {of: "deployment/${app} -n ${ns}", fields: {spec: {volumes: [{emptyDir: {$not: null}}]}}}
          - file: {in: "deployment/${app} -n ${ns} -c nginx", path: /usr/share/nginx/html/index.html, text: {equals: "${word}"}}
