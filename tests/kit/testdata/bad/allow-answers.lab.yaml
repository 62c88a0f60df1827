apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: good}
title: {en: A good lab, ko: 좋은 실습}
minutes: 5
cluster: {etcd: {members: 3}}
submission: {allow: [answer]}
tasks:
  - id: one
    checks: [{id: named, title: {en: Named, ko: 이름}, points: 1, answer: {id: leader, equals: "etcd.leader.name"}}]
