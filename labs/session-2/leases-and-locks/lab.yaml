# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: leases-and-locks, number: "2.8"}
title: {en: Leases and locks, ko: 리스와 락}
minutes: 20
cluster:
  etcd: {members: 1}
variants:
  cause: {choice: [no-lease, long-lease, shared-lease]}
  # The first digits of the dead clients' lease IDs.
  holder: {integer: [1000, 7999]}
  waiter: {integer: [1000, 7999]}
tasks:
  - id: hang
    checks:
      - id: locked
        points: 1
        changed: {prefix: nightly/, how: created, atLeast: 2}
      - id: ttl
        points: 2
        after: [locked]
        answer: {form: {type: number, unit: seconds}, equals: "10", penalty: 1, freeTries: 2}
      - id: expired
        points: 0
        after: [locked]
        changed: {prefix: nightly/, how: deleted, through: component}
      - id: held
        points: 0
        after: [expired]
        trace:
          order:
            - {kind: LeaseGrant}
            - {kind: LeaseGrant}
            - {kind: Txn, text: key=nightly/}
            - {kind: Put, fields: {key: report}}
            - {kind: DeleteRange, text: key=nightly}
        says:
          - en: "Machine b still has the lock, or did not write the report between acquiring and releasing it."
            ko: "b가 아직 락을 잡고 있거나, 락을 잡고 있는 동안 보고서를 쓰지 않았습니다."
      - id: report
        points: 4
        after: [held]
        changed: {key: report, from: {value: b}, to: {value: a}}
        says: [{en: "Machine a has not resumed since b wrote the report.", ko: "b가 보고서를 쓴 뒤로 a가 다시 움직이지 않았습니다."}]
      - id: free
        points: 1
        after: [report]
        etcd: {keys: [{prefix: nightly/, count: 0}]}
      - id: event
        points: 2
        after: [report]
        answer:
          form:
            type: choice
            options: [PUT, DELETE, EXPIRE]
            aliases: {PUT: [쓰기], DELETE: [삭제], EXPIRE: [만료]}
          equals: "'DELETE'"
          penalty: 1
  - id: your-turn
    setup:
      - etcdctl: put settings/currency KRW
      - {only: {cause: no-lease}, etcdctl: 'put invoices/${holder}d9b3c51e07a4 ""'}
      - {only: {cause: [long-lease, shared-lease]}, etcdctl: "lease grant 31536000 --id=${holder}d9b3c51e07a4"}
      - {only: {cause: [long-lease, shared-lease]}, etcdctl: 'put --lease=${holder}d9b3c51e07a4 invoices/${holder}d9b3c51e07a4 ""'}
      - {only: {cause: shared-lease}, etcdctl: "put --lease=${holder}d9b3c51e07a4 settings/currency KRW"}
      - {id: c, etcdctl: lock invoices --ttl=60}
      - etcdctl: lease grant 6000000 --id=${waiter}c9b3c51e08f2
      - etcdctl: put --lease=${waiter}c9b3c51e08f2 invoices/${waiter}c9b3c51e08f2 ""
      - {id: d, etcdctl: lock invoices --ttl=60}
      - wait: 2m
    checks:
      - id: places
        points: 0
        changed: {prefix: invoices/, how: created, is: 0}
      - id: dead
        points: 0
        after: [places]
        hide: facts
        etcd:
          keys:
            - {key: "invoices/${holder}d9b3c51e07a4", count: 0}
            - {key: "invoices/${waiter}c9b3c51e08f2", count: 0}
      - id: report-kept
        points: 0
        changed: {key: report, how: deleted, is: 0}
      - id: unharmed
        points: 2
        after: [dead, report-kept]
        etcd: {keys: [{key: settings/currency, value: KRW}]}
      - id: queue
        points: 5
        after: [unharmed]
        hide: wanted
        etcd: {keys: [{prefix: invoices/, count: 2}]}
