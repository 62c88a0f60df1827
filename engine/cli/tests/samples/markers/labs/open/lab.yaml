# @lab-comment@
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: open}
title: Open
minutes: 5
cluster:
  etcd: {members: 1}
  apiServer: {}
  nodes: {count: 1}
  programs: {helper: {role: controller, for: Secret}}
setup:
  - apply: {file: setup/long.yaml}
  - apply: setup/short.yaml
  - apply: {file: starter}
  - apply:
      manifest: |
        # @inline-manifest-comment@
        {apiVersion: v1, kind: ConfigMap, metadata: {name: inline}}
  - kubectl: |
      apply -f -
      # @kubectl-input-comment@
      {apiVersion: v1, kind: ConfigMap, metadata: {name: input}}
  - node: {name: worker1, command: ["touch /tmp/a # @inline-script-comment@"]}
  - script: {file: setup.sh}
  - program: {name: helper, file: helper.js}
tasks:
  - id: work
    title: Work
    hints: [{afterFailed: "@hidden-id@", en: "@hidden-hint@"}]
    usualNames: {spare: "@usual-name-of-hidden-check@"}
    checks:
      - {id: there, title: It is there, points: 4, has: configmap/c}  # @check-comment@
      - {id: script, title: The script passes, points: 1, script: {file: verify.sh}}
      - {id: word, title: The word, points: 5, answer: {equals: "'@solution-constant-answer@'"}}
      - id: "@hidden-id@"
        points: 3
        withheld: true
        says: ["@hidden-sentence@"]
        of: configmap/c
        any: [{has: {fields: {data: {taste: "@hidden-value@"}}}}, {has: {fields: {data: {taste: sweet}}}}]
      - {id: alias, points: 0, withheld: true, some: {spare: configmap}, has: {fields: {data: {}}}}
      - {id: stress, points: 1, withheld: true, script: {file: stress.sh}}
