# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: good}
title: {en: A good lab, ko: 좋은 실습}
minutes: 5
cluster:
  etcd: {members: 3}
  apiServer: {}
variants: {killAt: {duration: [1s, 2s]}}
submission: {forbid: [fault]}
setup:
  - {id: writer, load: {rate: 10/s, etcdctl: "put seq ${n}"}}
tasks:
  - id: one
    faults: [{id: crash, at: "${killAt}", kill: etcd/leader}]
    checks:
      - id: unquoted
        title: {en: Unquoted, ko: 따옴표}
        points: 1
        condition: {of: {kind: Deployment, name: web}, type: Available, status: True}
      - id: misspelled
        title: {en: Misspelled, ko: 오타}
        points: 1
        condition: {of: {kind: Deployment, name: web}, type: Available, status: "Ture"}
      - id: untyped
        title: {en: Untyped, ko: 종류}
        points: 1
        condition: {of: {kind: Deployment, name: web}}
