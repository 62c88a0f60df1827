apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: draft}
title: "@unlisted-title@"
minutes: 5
cluster: {etcd: {members: 1}, apiServer: {}}
tasks: [{id: work, title: Work, checks: [{id: there, points: 1, has: configmap/@unlisted-check@}]}]
