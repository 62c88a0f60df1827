# @drills-comment@
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: drills}
title: Drills
minutes: 5
cluster: {etcd: {members: 1}}
setup: [{etcdctl: put a b}]
tasks: [{id: repair, title: Repair, checks: [{id: value, title: Value, points: 1, etcd: {keys: [{key: a, value: b}]}}]}]
