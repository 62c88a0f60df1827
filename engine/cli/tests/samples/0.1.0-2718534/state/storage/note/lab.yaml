apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: note}
title: {en: A note}
minutes: 30
cluster: {etcd: {members: 1}}
submission: {allow: [etcdctl]}
tasks:
  - id: put
    checks:
      - {id: there, title: {en: The key exists}, points: 4, etcd: {keys: [{key: topic, value: storage}]}}
      - {id: size, title: {en: The number of members}, points: 1, answer: {id: size, equals: "1"}}
