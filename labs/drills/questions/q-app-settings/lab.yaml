# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-app-settings}
title: {en: Application settings, ko: 애플리케이션 설정}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [orchard, lagoon, tundra, prairie]}
  app: {choice: [mailer, invoices, gallery, tickets]}
  region: {choice: [north, south, east, west]}
  timeout: {integer: [11, 59]}
  token: {choice: [maple-4821, cedar-9305, birch-1764, aspen-6052]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27
  - kubectl: rollout status deployment/${app} -n ${ns}
tasks:
  - id: question
    title: {en: Application settings, ko: 애플리케이션 설정}
    checks:
      - id: config-map
        title: {en: The ConfigMap has both entries, ko: ConfigMap에 두 항목이 모두 있다}
        points: 1
        has: {of: "configmap/settings -n ${ns}", fields: {data: {REGION: "${region}", TIMEOUT: "${timeout}s"}}}
      - id: secret
        title: {en: The Secret has the key token, ko: Secret에 token 키가 있다}
        points: 1
        has: {of: "secret/access -n ${ns}", fields: {data: {token: {$not: null}}}}
      - id: variables
        title: {en: The container gets its variables from the ConfigMap, ko: 컨테이너가 ConfigMap에서 환경 변수를 받는다}
        points: 2
        runs:
          of: deployment/${app} -n ${ns}
          env: {REGION: "${region}", TIMEOUT: "${timeout}s"}
          container:
            $oneOf:
              - envFrom: [{configMapRef: {name: settings}}]
              - env: [{name: REGION, valueFrom: &settings {configMapKeyRef: {name: settings}}}, {name: TIMEOUT, valueFrom: *settings}]
      - id: file
        title: {en: The container reads the token from the Secret as a file, ko: 컨테이너가 Secret의 토큰을 파일로 읽는다}
        points: 2
        all:
          - runs: {of: "deployment/${app} -n ${ns}", uses: "secret/access -n ${ns}"}
          - file: {in: "deployment/${app} -n ${ns}", path: "/etc/${app}/api.key", text: {equals: "${token}"}}
