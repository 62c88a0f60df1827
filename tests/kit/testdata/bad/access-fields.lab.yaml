apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: good}
title: {en: A good lab, ko: 좋은 실습}
minutes: 5
cluster: {etcd: {members: 3}, apiServer: {}}
submission: {forbid: [fault]}
setup:
  - {as: {user: bob, group: dev}, scale: {kind: Deployment, name: web, replicas: 2}}
  - {as: [bob], scale: {kind: Deployment, name: web, replicas: 2}}
  - delete: {kind: Pod, name: web, propagation: orphan}
tasks:
  - id: one
    checks:
      - {id: any, title: {en: A, ko: 에이}, points: 1, requests: {}}
      - {id: named, title: {en: N, ko: 엔}, points: 1, answer: {id: leader, equals: "etcd.leader.name"}}
