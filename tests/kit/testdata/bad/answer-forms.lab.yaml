apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: good}
title: {en: A good lab, ko: 좋은 실습}
minutes: 5
cluster: {etcd: {members: 3}}
submission: {forbid: [fault]}
tasks:
  - id: one
    checks:
      - {id: a, title: A, points: 1, answer: {id: a, equals: "1", form: {type: choice, unit: seconds}}}
      - {id: b, title: B, points: 1, answer: {id: b, equals: "1", form: {type: choice, options: [red], aliases: {rad: [r]}}}}
      - {id: c, title: C, points: 1, answer: {id: c, equals: "1", form: {type: object, resource: pots}, anyOrder: true}}
      - {id: d, title: D, points: 1, answer: {id: d, equals: "1", measuredWhen: etcd.term > value, freeTries: 1}}
