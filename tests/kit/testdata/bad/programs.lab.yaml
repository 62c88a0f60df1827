apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: good}
title: Programs and trials
minutes: 5
cluster:
  etcd: {members: 1}
  apiServer: {}
  programs:
    sites: {role: controller, owns: [Secrets], skeleton: missing.js}
    rank: {role: schedulerPlugin}
submission: {forbid: [fault]}
setup:
  - program: {source: "console.log(`${1 + 1}`)"}
tasks:
  - id: one
    checks:
      - id: kept
        title: Kept
        points: 1
        trial:
          program: site
          does: We waited.
          checks:
            - id: inner
              title: Inner
              trial: {does: We nested it., faults: [crash], checks: [{id: a, title: A, has: {of: {kind: Pod}, count: 0}}]}
