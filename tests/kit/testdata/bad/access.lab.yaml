apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: good}
title: {en: A good lab, ko: 좋은 실습}
minutes: 5
cluster: {etcd: {members: 3}, apiServer: {}, scheduler: {replicas: 2}, nodes: {count: 1}}
submission: {forbid: [fault]}
setup:
  - {as: bob, etcdctl: put a b}
  - delete: {kind: Pod}
  - delete: {kind: Pod, name: web, all: true}
  - delete: {kind: Pod, labelSelector: "app in (a"}
  - etcdctl: lock one
tasks:
  - id: one
    faults: [{id: crash, at: 1s, kill: scheduler/leader}]
    checks:
      - {id: kept, title: {en: K, ko: 케이}, points: 1, can: {as: bob, verb: remove, resource: pod}}
      - {id: log, title: {en: L, ko: 엘}, points: 1, can: {as: bob, verb: get, resource: pods/log}}
      - {id: sent, title: {en: S, ko: 에스}, points: 1, requests: {verb: DELTE, resource: gadget}}
      - {id: wrote, title: {en: W, ko: 더블유}, points: 1, wrote: {by: scheduler/2, since: faults.crush}}
      - {id: both, title: {en: B, ko: 비}, points: 1, can: {as: bob, verb: get, resource: pods, name: a, except: [b]}}
      - {id: named, title: {en: N, ko: 엔}, points: 1, answer: {id: leader, equals: "etcd.leader.name"}}
