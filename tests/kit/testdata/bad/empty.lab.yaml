# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: good}
title: {en: A good lab, ko: 좋은 실습}
minutes: 0
cluster:
  etcd: {members: 3}
variants: {killAt: {duration: [1s, 2s]}}
objectives: []
submission: {forbid: [fault]}
setup:
  - {id: writer, load: {rate: 10/s, etcdctl: "put seq ${n}"}}
tasks:
  - id: one
    faults: [{id: crash, at: "${killAt}", kill: etcd/leader}]
    hints: [{afterFailed: named, en: "", ko: 표를 보세요}]
    checks: []
