# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-incoming-traffic}
title: {en: Incoming traffic, ko: 들어오는 트래픽}
minutes: 8
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  images:
    shop/store: {serves: [{port: 7000, paths: {"*": {body: data}}}, {port: 7001, paths: {"*": {body: admin}}}]}
variants:
  ns: {choice: [ledger, escrow, custody, clearing]}
  other: {choice: [analytics, reporting, insight]}
  app: {choice: [balances, accounts, deposits]}
  role: {choice: [exporter, auditor, loader, reader]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create namespace ${other}
  - kubectl: run store -n ${ns} --image=shop/store --labels=app=${app}
  - kubectl: run help -n ${ns} --image=nginx:1.27 --labels=app=help
  - kubectl: run client -n ${ns} --image=busybox:1.36 --labels=role=${role} -- sleep infinity
  - kubectl: run client -n ${other} --image=busybox:1.36 --labels=role=${role} -- sleep infinity
  - kubectl: run guest -n ${other} --image=busybox:1.36 --labels=role=guest -- sleep infinity
  - kubectl: run client --image=busybox:1.36 --labels=role=${role} -- sleep infinity
  - kubectl: wait --for=condition=Ready pods --all -A
tasks:
  - id: question
    title: {en: Incoming traffic, ko: 들어오는 트래픽}
    mayChange: ["namespaces .metadata.labels"]
    checks:
      - id: restricted
        title: {en: "The permitted client connects, and a stranger does not", ko: 허용된 클라이언트는 접속하고 외부인은 접속하지 못한다}
        points: 2
        all:
          - has: networkpolicy/${app}-access -n ${ns}
          - reach: {from: "pod/client -n ${other}", to: ":7000", server: &store "pod/store -n ${ns}"}
          - any:
              - reach: {from: pod/client, to: ":7000", server: *store, blocked: true}
              - reach: {from: "pod/guest -n ${other}", to: ":7000", server: *store, blocked: true}
      - id: both
        title: {en: A client needs both the namespace and the label, ko: 네임스페이스와 레이블이 모두 맞아야 접속할 수 있다}
        points: 2
        after: [restricted]
        all:
          - reach: {from: pod/client, to: ":7000", server: *store, blocked: true}
          - reach: {from: "pod/client -n ${ns}", to: ":7000", server: *store, blocked: true}
          - reach: {from: "pod/guest -n ${other}", to: ":7000", server: *store, blocked: true}
      - id: port
        title: {en: Other ports are closed, ko: 다른 포트는 막혀 있다}
        points: 1
        after: [restricted]
        reach: {from: "pod/client -n ${other}", to: ":7001", server: *store, blocked: true}
      - id: others
        title: {en: Other traffic is not affected, ko: 다른 트래픽에는 영향이 없다}
        points: 1
        after: [restricted]
        all:
          - reach: {from: pod/client, to: ":80", server: "pod/help -n ${ns}"}
          - reach: {from: *store, to: ":80", server: "pod/help -n ${ns}"}
