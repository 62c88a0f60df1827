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
    hints: [{afterFailed: named, en: Look at the table, ko: 표를 보세요}]
    checks:
      - id: kept
        title: {en: Kept, ko: 남았다}
        points: 1
        load: {id: writer, acknowledgedLost: 0}
      - id: named
        title: {en: Named, ko: 이름}
        points: 1
        after: [kept]
        answer: {id: leader, equals: "edct.leader.name + faults.crsh.target"}
