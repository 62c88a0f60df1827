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
    checks:
      - {id: there, title: It is there, points: 4, has: configmap/c}  # @check-comment@
      - {id: script, title: The script passes, points: 1, script: {file: verify.sh}}
      - {id: word, title: The word, points: 5, answer: {equals: "'@solution-constant-answer@'"}}
