apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: good}
title: {en: A good lab, ko: 좋은 실습}
minutes: 5
cluster: {etcd: {members: 3}, apiServer: {}, nodes: {count: 1}}
submission: {forbid: [fault]}
tasks:
  - id: one
    faults: [{id: crash, at: 1s, kill: etcd/leader}]
    checks:
      - {id: kept, title: {en: A}, points: 1, logs: {of: {node: worker1}, output: {matches: "(a"}}}
      - {id: named, title: {en: B}, points: 1, answer: {id: leader, equals: "etcd.leader.name"}}
      - {id: c, title: {en: C}, points: 1, exec: {in: {node: worker2, container: web}, command: ls}}
      - {id: d, title: {en: D}, points: 1, reach: {from: {pod: client}, to: web}}
      - {id: e, title: {en: E}, points: 1, reach: {from: {pod: client}, to: "web:80", code: 200}}
      - {id: f, title: {en: F}, points: 1, reach: {from: {pod: client}, to: "http://10.0.0.1", code: 200, blocked: true}}
