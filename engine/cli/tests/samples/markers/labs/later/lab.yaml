apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: later}
title: "@withheld-title@"
minutes: 5
cluster: {etcd: {members: 1}, apiServer: {}}
tasks: [{id: work, title: Work, checks: [{id: there, points: 1, has: configmap/@withheld-check@}]}]
