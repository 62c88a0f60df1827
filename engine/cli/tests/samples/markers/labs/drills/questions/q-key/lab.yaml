# @question-comment@
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-key}
title: A key
minutes: 5
cluster: {etcd: {members: 1}}
tasks: [{id: work, title: Work, checks: [{id: value, title: Value, points: 1, etcd: {keys: [{key: a, value: b}]}}]}]
