# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-outgoing-traffic}
title: {en: Outgoing traffic, ko: 나가는 트래픽}
minutes: 8
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  images:
    shop/store: {serves: [{port: 7000, paths: {"*": {body: data}}}, {port: 7001, paths: {"*": {body: admin}}}]}
variants:
  ns: {choice: [plugins, addons, partners, vendors]}
  app: {choice: [converter, importer, crawler, translator]}
  service: {choice: [files, blobs, assets]}
  tier: {choice: [storage, backend, data]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: run ${service} -n ${ns} --image=shop/store --labels=tier=${tier}
  - kubectl: expose pod ${service} -n ${ns} --port=80 --target-port=7000
  - kubectl: run payroll -n ${ns} --image=shop/store --labels=tier=internal
  - kubectl: run ${app} -n ${ns} --image=nginx:1.27 --labels=app=${app}
  - kubectl: run client -n ${ns} --image=busybox:1.36 -- sleep infinity
  - kubectl: wait --for=condition=Ready pods --all -A
tasks:
  - id: question
    title: {en: Outgoing traffic, ko: 나가는 트래픽}
    mayChange: ["namespaces .metadata.labels"]
    checks:
      - id: restricted
        title: {en: "The pod reaches the Service's pods, and no others", ko: Pod가 Service의 Pod에만 접속한다}
        points: 2
        all:
          - has: networkpolicy/${app}-limits -n ${ns}
          - reach: {from: &pod "pod/${app} -n ${ns}", to: ":7000", server: "pod/${service} -n ${ns}"}
          - reach: {from: *pod, to: ":7000", server: "pod/payroll -n ${ns}", blocked: true}
      - id: names
        title: {en: It can use the Service by its name, ko: Service를 이름으로 쓸 수 있다}
        points: 2
        after: [restricted]
        reach: {from: *pod, to: "http://${service}"}
      - id: port
        title: {en: Other ports are closed, ko: 다른 포트는 막혀 있다}
        points: 1
        after: [restricted]
        reach: {from: *pod, to: ":7001", server: "pod/${service} -n ${ns}", blocked: true}
      - id: others
        title: {en: Other traffic is not affected, ko: 다른 트래픽에는 영향이 없다}
        points: 1
        after: [restricted]
        all:
          - reach: {from: "pod/client -n ${ns}", to: ":7000", server: "pod/payroll -n ${ns}"}
          - reach: {from: "pod/client -n ${ns}", to: ":80", server: *pod}
