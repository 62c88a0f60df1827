# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: pending-detective, number: "5.2"}
title: {en: Pending detective, ko: Pending 원인 찾기}
minutes: 30
cluster:
  preset: basic
  nodes: {count: 4, cpu: "4"}
variants:
  node: {choice: [worker1, worker2, worker3]}
  # The scheduler reports the second obstacle only after the first one is gone.
  first: {choice: [value, effect]}
  second: {choice: [selector, unit, port]}
setup:
  - patch: {kind: Node, name: worker2, patch: {metadata: {labels: {disk: sdd}}}}
  - patch:
      kind: Node
      name: worker3
      patch:
        metadata: {labels: {disk: hdd}}
        spec: {taints: [{key: maintenance, value: friday, effect: NoSchedule}]}
  - patch: {kind: Node, name: worker4, patch: {spec: {unschedulable: true}}}
  # These pods leave 2 CPUs free on each of the old workers. They are in a separate namespace, so that they do not clutter the pod
  # list.
  - apply: setup/encoder-1.yaml
  - wait: 2s
  - apply: {file: pending-pods.yaml}
tasks:
  - id: server
    checks:
      - id: open
        points: 0
        has: {of: node/worker4, fields: {spec: {unschedulable: false}}}
      - id: search
        points: 3
        after: [open]
        runs: {of: pod/search, on: worker4, container: {resources: {requests: {cpu: "3"}}}}
  - id: taint
    puzzle: true
    checks:
      - id: backup
        points: 4
        all:
          - runs: {of: pod/backup, on: worker3, fields: {spec: {nodeSelector: {disk: hdd}}}}
          - event: {reason: Scheduled, regarding: pod/backup}
  - id: rest
    puzzle: true
    checks:
      - id: shop
        points: 3
        all:
          - {hide: wanted, runs: {of: pod/shop, on: worker2, fields: {spec: {nodeSelector: {disk: ssd}}}}}
          - has: {of: nodes -l disk=ssd, count: 1}
      - id: orders
        points: 3
        runs: {of: pod/orders, uses: pvc/orders}
      - id: newsletter
        points: 2
        runs: pod/newsletter
  - id: your-turn
    setup:
      - patch:
          kind: Node
          name: ${node}
          patch:
            metadata: {labels: {team: finance}}
            spec: {unschedulable: false, taints: [{key: dedicated, value: finance, effect: NoSchedule}]}
      - apply: setup/ledger.yaml
      - only: {first: value}
        patch:
          kind: Deployment
          namespace: finance
          name: ledger
          patch: {spec: {template: {spec: {tolerations: [{key: dedicated, value: accounting, effect: NoSchedule}]}}}}
      - only: {first: effect}
        patch:
          kind: Deployment
          namespace: finance
          name: ledger
          patch: {spec: {template: {spec: {tolerations: [{key: dedicated, value: finance, effect: NoExecute}]}}}}
      - only: {second: selector}
        patch:
          kind: Deployment
          namespace: finance
          name: ledger
          patch: {spec: {template: {spec: {nodeSelector: {kubernetes.io/os: Linux}}}}}
      - only: {second: unit}
        patch:
          kind: Deployment
          namespace: finance
          name: ledger
          patch: {spec: {template: {spec: {containers: [{name: ledger, resources: {requests: {cpu: "250"}}}]}}}}
      - only: {second: port}
        patch:
          kind: Deployment
          namespace: finance
          name: ledger
          patch: {spec: {template: {spec: {containers: [{name: ledger, ports: [{containerPort: 80, hostPort: 8080}]}]}}}}
      - only: {second: port}
        apply: setup/leftover-demo-port.yaml
      - wait: 1s
      - scale: {kind: Deployment, namespace: finance, name: ledger, replicas: 1}
      - wait: 2s
    mayChange: [all -n finance]
    checks:
      - id: runs
        points: 0
        runs: {of: deployment/ledger -n finance, on: "${node}"}
      - id: reserved
        points: 10
        after: [runs]
        of: deployment/ledger -n finance
        all:
          - when: [replacePods]
            runs: {on: "${node}"}
          # A cordon would not stop a pod that tolerates every taint.
          - when: [{kubectl: delete node -l team=finance}, replacePods]
            pods: {are: Unscheduled}
