apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: drills}
title: Doors
minutes: 5
cluster: {etcd: {members: 1}}
submission: {allow: [etcdctl]}
setup: [{etcdctl: put door open}, {etcdctl: put gate open}]
tasks:
  - id: repair
    title: Open everything
    checks: [{id: open, title: Open, points: 5, etcd: {keys: [{key: door, value: open}, {key: gate, value: open}]}}]
