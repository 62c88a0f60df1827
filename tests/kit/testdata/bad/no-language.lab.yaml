# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: good}
title: {en: A good lab, ko: 좋은 실습}
minutes: 5
cluster:
  etcd: {members: 3}
variants: {killAt: {duration: [1s, 2s]}}
submission: {forbid: [fault]}
setup:
  - {id: writer, load: {rate: 10/s, etcdctl: "put seq ${n}"}}
tasks:
  - id: one
    faults: [{id: crash, at: "${killAt}", kill: etcd/leader}]
    hints: [{afterFailed: named}]
    checks:
      - id: kept
        title: {}
        points: 1
        load: {id: writer, acknowledgedLost: 0}
      - id: named
        title: {eng: Named}
        points: 1
        after: [kept]
        answer: {id: leader, equals: "etcd.leader.name"}
