# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: write-it-down, number: "0.4"}
title: {en: Write the configuration down, ko: 설정을 파일에 적기}
minutes: 10
picture: application
cluster:
  preset: basic
  nodes: {count: 1}
  images:
    cafe/menu: {logs: [showing the menu]}
    cafe/sign: {logs: [showing the opening hours]}
variants:
  hours: {choice: [hours-harbor, hours-park, hours-station]}
setup:
  - kubectl: create deployment menu --image=cafe/menu:2.3
  - kubectl: rollout status deployment menu
tasks:
  - id: read
    checks:
      - id: image
        points: 1
        answer:
          form:
            type: text
            pattern: '[a-z0-9./_-]+:[a-z0-9._-]+'
            expects:
              en: The answer is an image with its tag, such as nginx:1.27.
              ko: 답은 nginx:1.27처럼 태그가 붙은 이미지입니다.
          equals: "'cafe/menu:2.3'"
  - id: write
    checks:
      - id: stored
        points: 1
        has: {of: configmap/settings, fields: {data: {SPECIAL: {$not: null}}}}
      - id: used
        points: 1
        after: [stored]
        runs: {of: deployment/menu, uses: configmap/settings}
  - id: change
    checks:
      - id: served
        points: 2
        all:
          - has: {of: configmap/settings, fields: {data: {SPECIAL: cocoa}}}
          - runs: {of: deployment/menu, uses: configmap/settings, env: {SPECIAL: cocoa}}
  - id: your-turn
    setup:
      - apply:
          manifest:
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: hours-harbor}, data: &hours {OPENS: 7am, CLOSES: 6pm}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: hours-park}, data: *hours}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: hours-station}, data: *hours}
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: sign}
              spec:
                selector: {matchLabels: {app: sign}}
                template:
                  metadata: {labels: {app: sign}}
                  spec: {containers: [{name: sign, image: "cafe/sign:1.0", envFrom: [{configMapRef: {name: "${hours}"}}]}]}
      - wait: 3s
    mayChange: ["configmap/${hours}"]
    checks:
      - id: stored
        points: 2
        has: {of: "configmap/${hours}", fields: {data: {OPENS: 7am, CLOSES: 9pm}}}
      - id: shown
        points: 3
        after: [stored]
        runs: {of: deployment/sign, env: {CLOSES: 9pm}}
