# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: run-to-completion, number: "9.1"}
title: {en: Run work that ends, ko: 끝이 있는 작업 실행하기}
minutes: 25
picture: application
cluster:
  preset: basic
  images:
    cafe/stocktake: {logs: [counted 42 bags of coffee], exits: {after: 2s, code: 0}}
    cafe/invoice: {logs: [printed one invoice], exits: {after: 5s, code: 0}}
    cafe/export: {logs: ["fatal: the tax office does not answer"], exits: {after: 1s, code: 1}}
    cafe/backup: {logs: [copying the orders], exits: {after: 100s, code: 0}}
    cafe/sensor: {logs: [measuring the temperature of this machine]}
    cafe/ledger: {logs: [keeping the books]}
    cafe/report: {logs: [sent the report], exits: {after: 2s, code: 0}}
variants:
  copies: {choice: [2, 3, 4]}
  hour: {integer: [18, 23]}
tasks:
  - id: once
    checks:
      - id: done
        points: 1
        pods: {of: job/stocktake, are: Succeeded, image: cafe/stocktake}
  - id: many
    checks:
      - id: six
        points: 2
        eventually: 2m
        pods: {of: job/invoices, are: Succeeded, image: cafe/invoice, count: 6}
      - id: two
        points: 1
        after: [six]
        has: {of: job/invoices, fields: {spec: {completions: 6, parallelism: 2}}}
  - id: fail
    checks:
      - id: three
        points: 3
        eventually: 90s
        all:
          - pods: {of: job/export, are: Failed, image: cafe/export, count: 3}
          - has: {of: job/export, fields: {status: {conditions: [{type: Failed, reason: BackoffLimitExceeded}]}}}
  - id: schedule
    checks:
      - id: nightly
        points: 2
        has:
          of: cronjob/backup
          fields:
            spec:
              schedule: 30 2 * * *
              suspend: false
              jobTemplate: {spec: {template: {spec: {containers: [{image: {$contains: cafe/backup}}]}}}}
      - id: alone
        points: 1
        has: {of: cronjob/backup, fields: {spec: {concurrencyPolicy: Forbid}}}
  - id: your-turn
    puzzle: false
    checks:
      - id: sensor
        points: 3
        all:
          - {has: daemonsets, hide: facts, says: [{en: No workload follows the nodes yet., ko: 노드를 따르는 워크로드가 아직 없습니다.}]}
          - runs: {of: daemonset/sensor, image: cafe/sensor, pods: 2}
      - id: ledger
        points: 3
        all:
          - {has: statefulsets, hide: facts, says: [{en: No workload keeps the names of its pods yet., ko: Pod의 이름을 유지하는 워크로드가 아직 없습니다.}]}
          - runs: {of: statefulset/ledger, image: cafe/ledger, pods: "${copies}"}
      - id: report
        points: 2
        has:
          of: cronjob/report
          fields:
            spec:
              schedule: "0 ${hour} * * *"
              suspend: false
              jobTemplate: {spec: {template: {spec: {containers: [{image: {$contains: cafe/report}}]}}}}
