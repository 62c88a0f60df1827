# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-dns-names}
title: {en: Two DNS names, ko: DNS 이름 두 개}
minutes: 8
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [retail, outlet, boutique, pantry]}
  other: {choice: [platform, backbone, commons]}
  alias: {choice: [prices, rates, taxes, coupons]}
  host: {choice: [mainframe, printer, warehouse, badge]}
  address: {integer: [10, 240]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create namespace ${other}
  - kubectl: create deployment engine -n ${other} --image=nginx:1.27
  - kubectl: expose deployment engine -n ${other} --port=80
  - kubectl: run client -n ${ns} --image=busybox:1.36 -- sleep infinity
  - kubectl: wait --for=condition=Ready pod/client -n ${ns}
tasks:
  - id: question
    title: {en: Two DNS names, ko: DNS 이름 두 개}
    checks:
      - id: alias
        title: {en: The short name is an alias of the other Service, ko: 짧은 이름이 다른 Service의 별칭이다}
        points: 2
        all:
          - has: {of: "service/${alias} -n ${ns}", fields: {spec: {type: ExternalName}}}
          - reach: {from: "pod/client -n ${ns}", to: "http://${alias}", server: "deployment/engine -n ${other}"}
      - id: record
        title: {en: The cluster's DNS server resolves the outside name, ko: 클러스터의 DNS 서버가 외부 이름에 응답한다}
        points: 3
        eventually: 3m
        exec:
          in: pod/client -n ${ns}
          command: nslookup ${host}.corp.example 10.96.0.10
          output: {matches: '192\.0\.2\.${address}$'}
      - id: services
        title: {en: The names of Services still resolve, ko: Service의 이름도 계속 조회된다}
        points: 1
        after: [record]
        reach: {from: "pod/client -n ${ns}", to: "http://engine.${other}"}
