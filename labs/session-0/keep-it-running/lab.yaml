# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: keep-it-running, number: "0.2"}
title: {en: Keep it running with a Deployment, ko: Deployment로 계속 실행하기}
minutes: 10
picture: application
cluster:
  preset: basic
  images:
    cafe/menu: {pull: {fails: notFound}}
    cafe/menu:1.0: {logs: [showing the menu]}
    cafe/menu:2.0: {logs: [showing the summer menu]}
variants:
  winter: {choice: [board, kiosk, tablet]}
tasks:
  - id: create
    checks:
      - id: three
        points: 1
        runs: {of: deployment/web, image: "nginx:1.27", pods: 3}
  - id: delete
    checks:
      - id: deleted
        points: 1
        eventually: 10s
        changed: {of: pods -l app=web, how: deleted, through: api}
  - id: change
    checks:
      - id: four
        points: 1
        has: {of: deployment/web, fields: {spec: {replicas: 4}}}
      - id: updated
        points: 2
        runs: {of: deployment/web, image: "nginx:1.28"}
  - id: your-turn
    setup:
      - apply: setup/deployment.yaml
      - {only: {winter: [kiosk, tablet]}, kubectl: "create deployment board --image=cafe/menu:1.0"}
      - {only: {winter: [board, tablet]}, kubectl: "create deployment kiosk --image=cafe/menu:1.0"}
      - {only: {winter: [board, kiosk]}, kubectl: "create deployment tablet --image=cafe/menu:1.0"}
      - wait: 3s
    mayChange: ["deployment/${winter}"]
    checks:
      - id: winter
        points: 3
        hide: facts
        gone: pods -l app=${winter}
        says: [{en: There is still a winter pod., ko: 겨울 메뉴 Pod가 아직 있습니다.}]
      - id: summer
        points: 2
        runs: {of: deployment/summer, image: "cafe/menu:2.0", pods: 2}
