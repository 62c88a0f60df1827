# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: leases-and-locks, number: "2.8"}
title: {en: Leases and locks, ko: 리스와 락}
minutes: 20
objectives:
  - en: You can explain how etcd releases the lock of a client that has died.
    ko: 죽은 클라이언트의 락을 etcd가 어떻게 푸는지 설명할 수 있습니다.
  - en: You can explain why a lock does not stop a client that has lost it, and what does.
    ko: 락을 잃은 클라이언트를 락이 왜 막지 못하는지, 무엇으로 막을 수 있는지 설명할 수 있습니다.
cluster:
  etcd: {members: 1}
variants:
  cause: {choice: [no-lease, long-lease, shared-lease]}
  # The first digits of the dead clients' lease IDs.
  holder: {integer: [1000, 7999]}
  waiter: {integer: [1000, 7999]}
submission:
  continues: ["10925695104551086757", "14015497828503252093"]
tasks:
  - id: hang
    title: {en: Machine a hangs, ko: a의 머신이 멈추다}
    hints:
      - afterFailed: ttl
        en: "`etcdctl lease timetolive --keys LEASE` shows for how many seconds the lease was granted. `etcdctl lease list` shows its ID."
        ko: "etcdctl lease timetolive --keys 리스ID를 실행하면 리스가 몇 초짜리인지(granted with TTL) 나옵니다. ID는 etcdctl lease list에 있습니다."
      - afterFailed: event
        en: "Look at the terminal with the watch, where each change starts with its event type. Which event comes before the lock key of `a` the second time?"
        ko: "watch를 실행한 터미널을 보세요. 변경마다 이벤트 종류가 먼저 나옵니다. a의 키가 두 번째로 나올 때 그 앞에 있는 것은 무엇인가요?"
      - afterFailed: locked
        en: "First, `a` has to hold the lock and write, in a separate terminal. Leave it running, and advance the clock until its lease expires."
        ko: "먼저 별도의 터미널에서 a가 락을 잡고 쓰고 있어야 합니다. a를 그대로 두고, 리스가 만료될 때까지 시간을 앞으로 돌리세요."
      - afterFailed: locked
        en: "Then request the same lock as `b`. The command that `etcdctl lock` runs follows the name of the lock."
        ko: "그다음 b가 되어 같은 락을 요청하세요. `etcdctl lock`이 실행할 명령은 락 이름 뒤에 씁니다."
      - afterFailed: report
        en: "Leave `a` running in its terminal, and wait ten seconds after `b` has written. It resumes on its own."
        ko: "터미널에서 a를 그대로 두고, b가 쓴 뒤 10초 기다리세요. a는 스스로 계속합니다."
      - afterFailed: free
        en: "`etcdctl get --prefix nightly` shows who holds the lock. A lease expires if it is not renewed."
        ko: "누가 락을 가지고 있는지는 etcdctl get --prefix nightly로 볼 수 있습니다. 갱신하지 않는 리스는 만료됩니다."
    checks:
      - id: locked
        title: {en: Both machines requested the lock nightly, ko: 두 머신이 모두 nightly 락을 요청했다}
        points: 1
        changed: {prefix: nightly/, how: created, atLeast: 2}
      - id: ttl
        title: {en: You know the duration of the lock's lease, ko: 락의 리스가 몇 초짜리인지 안다}
        points: 2
        after: [locked]
        answer: {form: {type: number, unit: seconds}, equals: "10", penalty: 1, freeTries: 2}
      - id: expired
        title: {en: Machine a lost the lock because its lease expired, ko: 리스가 만료되어 a가 락을 잃었다}
        points: 0
        after: [locked]
        changed: {prefix: nightly/, how: deleted, through: component}
      - id: held
        title: {en: Machine b wrote while it held the lock, ko: b는 락을 잡은 동안 보고서를 썼다}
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
        title: {en: "Machine b has written the report, and ten seconds have passed", ko: b가 보고서를 썼고 10초가 지났다}
        points: 4
        after: [held]
        changed: {key: report, from: {value: b}, to: {value: a}}
        says: [{en: "Machine a has not resumed since b wrote the report.", ko: "b가 보고서를 쓴 뒤로 a가 다시 움직이지 않았습니다."}]
      - id: free
        points: 1
        after: [report]
        etcd: {keys: [{prefix: nightly/, count: 0}]}
      - id: event
        title: {en: You saw how machine a lost the lock, ko: a의 락이 어떻게 풀렸는지 보았다}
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
    title: {en: "Your turn: free a stuck lock", ko: "직접 해 보기: 풀리지 않는 락 풀기"}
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
    hints:
      - afterFailed: dead
        en: "Deleting every key does not count, because the living clients would lose their places. What does a living client keep doing that a dead one does not?"
        ko: "키를 모두 지우면 살아 있는 클라이언트도 순서를 잃으므로 인정되지 않습니다. 살아 있는 클라이언트는 계속하지만 죽은 클라이언트는 하지 못하는 일이 무엇일까요?"
      - en: "Each key under invoices/ ends with a lease ID. Run `etcdctl lease timetolive --keys ID` for each, and again a minute later. Which leases were renewed?"
        ko: "invoices/ 아래의 키는 리스 ID로 끝납니다. 각각 `etcdctl lease timetolive --keys ID`를 실행하고 1분 뒤에 다시 실행해 보세요. 어느 리스가 갱신되었나요?"
      - en: "Keep the two keys whose 60-second leases are being renewed, and remove the others with `etcdctl del`. If you have deleted a living client's key, run `labkit reset --task`."
        ko: "60초짜리 리스가 계속 갱신되는 키 두 개는 두고, 나머지는 `etcdctl del`로 지우세요. 살아 있는 클라이언트의 키를 지웠다면 `labkit reset --task`를 실행하세요."
    explanation:
      en: "etcd does not know that a client is dead. It only notices that a lease has expired, so a key with a very long lease, or with none, blocks everybody behind it. A short lease frees the lock sooner, but a short pause is then enough to lose it."
      ko: "etcd는 클라이언트가 죽었는지 모릅니다. 리스가 만료된 것만 알 수 있으므로, 리스가 아주 길거나 아예 없는 키는 뒤에서 기다리는 모두를 막습니다. 리스가 짧으면 락이 빨리 풀리지만, 잠깐만 멈춰도 락을 잃게 됩니다."
    checks:
      - id: places
        title: {en: No key was added to the queue, ko: 대기열에 키를 추가하지 않았다}
        points: 0
        changed: {prefix: invoices/, how: created, is: 0}
      - id: dead
        title: {en: No dead client is in the queue, ko: 대기열에 죽은 클라이언트가 없다}
        points: 0
        after: [places]
        etcd:
          keys:
            - {key: "invoices/${holder}d9b3c51e07a4", count: 0}
            - {key: "invoices/${waiter}c9b3c51e08f2", count: 0}
      - id: report-kept
        title: {en: The report was not deleted, ko: 보고서를 지우지 않았다}
        points: 0
        changed: {key: report, how: deleted, is: 0}
      - id: unharmed
        title: {en: No other data is lost, ko: 다른 데이터는 사라지지 않았다}
        points: 2
        after: [dead, report-kept]
        hint:
          en: Revoking a lease deletes all keys that are attached to it. Write the lost key again.
          ko: 리스를 회수하면 그 리스에 붙은 키가 모두 지워집니다. 사라진 키를 다시 쓰세요.
        etcd: {keys: [{key: settings/currency, value: KRW}]}
      - id: queue
        title: {en: All living clients have kept their places, ko: 살아 있는 클라이언트는 모두 순서를 유지했다}
        points: 5
        after: [unharmed]
        etcd: {keys: [{prefix: invoices/, count: 2}]}
