# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: elect-a-leader, number: "8.5"}
title: {en: Elect a leader, ko: 리더 선출 구현하기}
minutes: 60
cluster:
  etcd: {members: 1}
  apiServer: {}
  programs:
    clerk: {role: process, replicas: 2, watches: [Lease, Ledger], skeleton: clerk.js}
inputs:
  # The abandoned Lease. Its holder can resemble a replica, or be a replica that has restarted.
  holder: {choice: [clerk-7, clerk-0, clerk-10, clerk-1]}
  term: {integer: [4, 120]}
  # The error of clerk-1's clock.
  skew: {choice: [10m, -10m, 20s, -45s, 8h, -8h]}
setup:
  - apply: {file: ledger-crd.yaml}
  - &ledger
    apply: {manifest: {apiVersion: example.com/v1, kind: Ledger, metadata: {name: sales}, spec: {entries: []}}}
# Each trial has `mayFail`: a wait that runs out is no error, and a check then says what is missing.
tasks:
  - id: elect
    checks:
      - id: one
        points: 5
        trial:
          program: clerk
          does: {en: We started both replicas., ko: 두 레플리카를 시작했습니다.}
          setup: &setup [*ledger]
          mayFail: true
          steps:
            - &three-entries
              wait:
                until:
                  cel: size(ledger.spec.entries) >= 3
                  objects: &objects {ledger: Ledger/sales}
                atMost: 2m
          faults: [crash, lostReply, serverError]
          checks:
            - &lease-rules
              title: {en: "The Lease has one holder in each term, and its terms rise", ko: "Lease의 보유자는 TERM마다 하나이고 TERM은 증가한다"}
              all:
                - has: lease/clerk
                - cel: leases.all(l, l.value.spec.?leaseDurationSeconds.orValue(0) == 15)
                  history: &leases {leases: /registry/leases/default/clerk}
                  says:
                    - en: The Lease was written without a leaseDurationSeconds of 15.
                      ko: leaseDurationSeconds가 15가 아닌 Lease가 저장되었습니다.
                - cel: leases.all(l, has(l.value.spec.renewTime) && has(l.value.spec.leaseTransitions))
                  history: *leases
                  says:
                    - en: The Lease was written without renewTime or without leaseTransitions.
                      ko: renewTime이나 leaseTransitions가 없는 Lease가 저장되었습니다.
                - cel: leases.all(i, l, i == 0 || l.value.spec.leaseTransitions - leases[i - 1].value.spec.leaseTransitions in [0, 1])
                  history: *leases
                  says:
                    - when: leases.map(l, l.value.spec.leaseTransitions).isSorted()
                      en: A replica added more than 1 to leaseTransitions.
                      ko: 레플리카가 leaseTransitions를 1보다 많이 올렸습니다.
                    - en: A replica overwrote the Lease with an older term, so leaseTransitions went down.
                      ko: 레플리카가 Lease를 예전 TERM으로 덮어써서 leaseTransitions가 줄었습니다.
                - cel: >-
                    leases.all(i, l, i == 0 || l.value.spec.leaseTransitions > leases[i - 1].value.spec.leaseTransitions
                    || l.value.spec.?holderIdentity.orValue('') in ['', leases[i - 1].value.spec.?holderIdentity.orValue('')])
                  history: *leases
                  says:
                    - en: The Lease got another holder while leaseTransitions stayed the same, so both replicas led in one term.
                      ko: leaseTransitions는 그대로인데 Lease의 보유자가 바뀌어, 한 TERM에 두 레플리카가 모두 리더가 되었습니다.
            - &ledger-rules
              title: {en: "Only leaders write, terms never go back, and no entry is lost", ko: "리더만 기록하고, TERM은 되돌아가지 않으며, 사라지는 항목이 없다"}
              all:
                - cel: ledger.spec.entries.map(e, e.term).isSorted()
                  objects: *objects
                  says:
                    - en: "A former leader wrote after its successor. The terms in the Ledger are ${ledger.spec.entries.map(e, e.term)}."
                      ko: "예전 리더가 후임 리더보다 나중에 기록했습니다. Ledger의 TERM: ${ledger.spec.entries.map(e, e.term)}."
                - cel: >-
                    ledger.spec.entries.all(e, leases.exists(l,
                    l.value.spec.?holderIdentity.orValue('') == e.writer && l.value.spec.leaseTransitions == e.term))
                  objects: *objects
                  history: *leases
                  says:
                    - en: "A replica wrote in a term in which it never held the Lease. The entries are ${ledger.spec.entries.map(e, e.writer + ' in term ' + string(e.term)).distinct()}. The Lease was held by ${leases.map(l, l.value.spec.holderIdentity + ' in term ' + string(l.value.spec.leaseTransitions)).distinct()}."
                      ko: "레플리카가 Lease를 가진 적이 없는 TERM으로 기록했습니다. 항목: ${ledger.spec.entries.map(e, e.writer + ' TERM ' + string(e.term)).distinct()}. Lease의 보유자: ${leases.map(l, l.value.spec.holderIdentity + ' TERM ' + string(l.value.spec.leaseTransitions)).distinct()}."
                - cel: >-
                    ledgers.all(i, l, i == 0 || size(l.value.spec.entries) == 200
                    || size(l.value.spec.entries) >= size(ledgers[i - 1].value.spec.entries)
                    && l.value.spec.entries.slice(0, size(ledgers[i - 1].value.spec.entries)) == ledgers[i - 1].value.spec.entries)
                  history: {ledgers: /registry/example.com/ledgers/default/sales}
                  says:
                    - en: A write removed or replaced entries that the Ledger already had.
                      ko: Ledger에 이미 있던 항목을 지우거나 바꾼 쓰기가 있습니다.
            # A replica that has let its own Lease expire may begin a new term.
            - title: {en: The holder keeps its term, ko: 보유자는 TERM을 유지한다}
              cel: >-
                leases.all(i, l, i == 0 || l.value.spec.leaseTransitions == leases[i - 1].value.spec.leaseTransitions
                || l.value.spec.?holderIdentity.orValue('') != leases[i - 1].value.spec.?holderIdentity.orValue('')
                || timestamp(l.value.spec.renewTime) - timestamp(leases[i - 1].value.spec.renewTime) >= duration('14s'))
              history: *leases
              says:
                - en: A replica raised leaseTransitions, although it already held the Lease. The holder stays in its term, also after a restart or an error.
                  ko: 이미 Lease를 가진 레플리카가 leaseTransitions를 올렸습니다. 재시작하거나 오류가 난 뒤에도 보유자의 TERM은 그대로여야 합니다.
            - &progress
              title: {en: The leader keeps writing, ko: 리더가 계속 기록한다}
              cel: size(ledger.spec.entries) >= 3
              objects: *objects
              says:
                - objects: {lease: lease/clerk}
                  en: "The Lease names ${lease.spec.holderIdentity}, but the leader's work has stopped. Entries in the Ledger: ${size(ledger.spec.entries)}; expected at least 3."
                  ko: "Lease의 보유자는 ${lease.spec.holderIdentity}인데 리더의 작업이 멈췄습니다. Ledger의 항목은 ${size(ledger.spec.entries)}개이며, 3개 이상이어야 합니다."
  - id: take-over
    checks:
      - id: replaced
        points: 3
        trial:
          program: clerk
          does:
            en: We let clerk-0 lead, and killed it, so clerk-1 had to take over. Then we restarted clerk-0, and killed clerk-1.
            ko: clerk-0을 리더로 만든 뒤 죽여서 clerk-1이 인수해야 하는 상황을 만들었습니다. 그다음 clerk-0을 다시 시작하고 clerk-1을 죽였습니다.
          setup: *setup
          mayFail: true
          steps:
            # These three steps make clerk-0 the leader, whoever has won the first election.
            - &hold-back {fault: {id: held-back, kill: program/clerk-1}}
            - &until-0
              wait:
                until:
                  cel: size(ledger.spec.entries) > 0 && ledger.spec.entries[size(ledger.spec.entries) - 1].writer == 'clerk-0'
                  objects: *objects
                atMost: 35s
            - heal: held-back
            - fault: {id: first, kill: program/clerk-0}
            - &until-1
              wait:
                until:
                  cel: size(ledger.spec.entries) > 0 && ledger.spec.entries[size(ledger.spec.entries) - 1].writer == 'clerk-1'
                  objects: *objects
                atMost: 35s
            - heal: first
            - fault: {id: second, kill: program/clerk-1}
            - *until-0
          checks:
            - title: {en: The Lease is never deleted, ko: Lease가 삭제되지 않는다}
              requests: {by: "system:serviceaccount:default:clerk", verb: delete, resource: leases, is: 0}
              says:
                - en: A replica deleted the Lease. Until it exists again, the other replica can create it with term 0. Take it over with an update.
                  ko: 레플리카가 Lease를 지웠습니다. Lease가 없는 동안에는 다른 레플리카가 TERM 0으로 새로 만들 수 있습니다. 업데이트로 인수하세요.
            - *lease-rules
            - *ledger-rules
            - &both-led
              id: both
              title: {en: Each replica takes over from the other, ko: 두 레플리카가 서로의 자리를 인수한다}
              cel: >-
                ledger.spec.entries.exists(i, e, i > 0 && e.writer == 'clerk-1' && ledger.spec.entries[i - 1].writer == 'clerk-0')
                && ledger.spec.entries[size(ledger.spec.entries) - 1].writer == 'clerk-0'
              objects: *objects
              says:
                - when: >-
                    ledger.spec.entries.exists(e, e.writer == 'clerk-0')
                    && !ledger.spec.entries.exists(i, e, i > 0 && e.writer == 'clerk-1' && ledger.spec.entries[i - 1].writer == 'clerk-0')
                  en: clerk-1 had written no entry 35 seconds after clerk-0 dropped out.
                  ko: clerk-0이 빠진 지 35초가 지나도록 clerk-1이 아무것도 기록하지 않았습니다.
                - en: clerk-0 had written no new entry 35 seconds after clerk-1 dropped out.
                  ko: clerk-1이 빠진 지 35초가 지나도록 clerk-0이 새 항목을 기록하지 않았습니다.
            # One second of tolerance, for programs that round their times.
            - title: {en: Only an expired Lease is taken, ko: 만료된 Lease만 인수한다}
              cel: >-
                leases.all(i, l, i == 0 || l.value.spec.?holderIdentity.orValue('') == ''
                || leases[i - 1].value.spec.?holderIdentity.orValue('') in ['', l.value.spec.holderIdentity]
                || timestamp(l.value.spec.renewTime) - timestamp(leases[i - 1].value.spec.renewTime) >= duration('14s'))
              history: *leases
              says:
                - en: The renewTime of a new holder is less than 15 seconds after that of the old one. Either the Lease had not expired, or the new holder did not set renewTime.
                  ko: 새 보유자의 renewTime과 이전 보유자의 renewTime이 15초도 차이 나지 않습니다. Lease가 만료되기 전에 인수했거나, 새 보유자가 renewTime을 적지 않았습니다.
      - id: steady
        points: 1
        after: [replaced]
        trial:
          program: clerk
          does: {en: We let both replicas run for 35 seconds after the first entry., ko: 첫 항목이 기록된 뒤 두 레플리카를 35초 동안 그대로 두었습니다.}
          setup: *setup
          mayFail: true
          steps:
            - wait: {until: {cel: size(ledger.spec.entries) > 0, objects: *objects}, atMost: 35s}
            - wait: 35s
          checks:
            - *lease-rules
            - *ledger-rules
            - title: {en: The first term goes on, ko: 첫 TERM이 이어진다}
              has: {of: lease/clerk, fields: {spec: {leaseTransitions: 0}}}
              says:
                - objects: {lease: lease/clerk}
                  en: "Nothing has failed, but the Lease is in term ${lease.spec.leaseTransitions}; expected term 0."
                  ko: "아무 장애도 없었는데 Lease의 TERM이 0이 아니라 ${lease.spec.leaseTransitions}입니다."
            - *progress
            - title: {en: The leader writes every five seconds, ko: 리더가 5초마다 기록한다}
              cel: "size(ledger.spec.entries) >= 6 && size(ledger.spec.entries) <= 9"
              objects: *objects
              says:
                - en: "The leader wrote ${size(ledger.spec.entries)} entries in 35 seconds; expected one every five seconds."
                  ko: "리더가 35초 동안 항목을 ${size(ledger.spec.entries)}개 기록했습니다. 5초에 하나씩 기록해야 합니다."
            - title: {en: The leader renews in each round, ko: 리더가 라운드마다 갱신한다}
              cel: leases.map(l, l.value.spec.renewTime).distinct().size() >= 6
              history: *leases
              says:
                - en: "The Lease got ${leases.map(l, l.value.spec.renewTime).distinct().size()} values of renewTime in 35 seconds; expected one every five seconds."
                  ko: "35초 동안 renewTime이 ${leases.map(l, l.value.spec.renewTime).distinct().size()}번 기록되었습니다. 5초마다 갱신해야 합니다."
      - id: race
        points: 2
        after: [steady]
        trial:
          program: clerk
          does:
            en: We started both replicas with a Lease that ${holder} had held in term ${term}, and two Leases of other programs.
            ko: 버려진 Lease(보유자 ${holder}, TERM ${term})와 다른 프로그램의 Lease 두 개가 있는 상태에서 두 레플리카를 시작했습니다.
          setup:
            - *ledger
            - create:
                manifest:
                  - &abandoned
                    apiVersion: coordination.k8s.io/v1
                    kind: Lease
                    metadata: {name: clerk}
                    spec: {holderIdentity: "${holder}", leaseDurationSeconds: 15, leaseTransitions: "${term}", renewTime: "2020-01-01T00:00:00.000000Z"}
                  - {<<: *abandoned, metadata: {name: auditor}}
                  - {<<: *abandoned, metadata: {name: clerk, namespace: kube-system}}
          mayFail: true
          steps:
            # The delay makes the replicas collide even if their rounds begin at different times.
            - fault: {id: late, api: {target: program/clerk, effect: delay, resource: leases, write: 1, by: 7s}}
            - *three-entries
          checks:
            - title: {en: The Leases of others are left alone, ko: 다른 프로그램의 Lease는 건드리지 않는다}
              unchanged: {of: [lease/auditor, lease/clerk -n kube-system]}
              says:
                - en: A replica wrote to default/auditor or kube-system/clerk. Its Lease is clerk in the namespace default.
                  ko: 레플리카가 default/auditor나 kube-system/clerk를 바꿨습니다. 써야 할 Lease는 네임스페이스 default의 clerk입니다.
            - *lease-rules
            - *ledger-rules
            - *progress
      - id: cut-off
        points: 2
        after: [race]
        trial:
          program: clerk
          does:
            en: >-
              We let clerk-0 lead alone. Two of its renewals met a conflict, and we refused its writes to the Lease with 429 for 10 seconds.
              Then we started clerk-1, and refused these writes with 500. When clerk-1 had taken over, we killed it, and ended the
              refusals 30 seconds later.
            ko: >-
              clerk-0만 실행해 리더로 만들었습니다. 갱신 두 번에 충돌을 일으키고, clerk-0의 Lease 쓰기를 10초 동안 429로 거부했습니다.
              그다음 clerk-1을 시작하고 clerk-0의 Lease 쓰기를 500으로 거부했습니다. clerk-1이 인수하자 clerk-1을 죽였고, 30초 뒤에
              거부를 멈췄습니다.
          setup: *setup
          mayFail: true
          steps:
            - *hold-back
            - *until-0
            - wait: 2s
            # One conflict in each of two rounds. Endless conflicts would drive a program that retries into the limit of requests.
            - fault: {id: first-conflict, api: &conflict {target: program/clerk-0, effect: conflict, resource: leases, write: 1}}
            - wait: 5s
            - fault: {id: second-conflict, api: *conflict}
            - wait: 5s
            - fault: {id: busy, api: {target: program/clerk-0, effect: tooManyRequests, resource: leases}}
            - wait: 10s
            - heal: busy
            - wait: 5s
            - heal: held-back
            - fault: {id: refused, api: {target: program/clerk-0, effect: serverError, resource: leases}}
            - *until-1
            - wait: 6s
            - fault: {id: second, kill: program/clerk-1}
            - wait: 30s
            - heal: refused
            - *until-0
          checks:
            - *lease-rules
            - *ledger-rules
            - *both-led
            # A program that renews and works in separate loops can append twice before it learns of the refusal.
            # So among any three entries, renewTime must change.
            - title: {en: A leader skips its work if it cannot renew, ko: 갱신하지 못한 리더는 작업을 건너뛴다}
              after: [both]
              cel: >-
                ledgers.all(i, w, i < 3 || leases.exists(j, l, j > 0 && l.revision > ledgers[i - 2].revision && l.revision < w.revision
                && l.value.spec.renewTime != leases[j - 1].value.spec.renewTime))
              history: {leases: /registry/leases/default/clerk, ledgers: /registry/example.com/ledgers/default/sales}
              says:
                - en: clerk-0 went on appending entries although its writes to the Lease failed with Conflict, 429 or 500. A leader may work only after it has awaited a successful renewal or takeover.
                  ko: Lease 쓰기가 Conflict, 429 또는 500으로 실패하는데도 clerk-0이 계속 항목을 추가했습니다. 리더는 갱신이나 인수가 성공한 것을 await로 확인한 뒤에만 작업해야 합니다.
  - id: clocks
    checks:
      - id: fast-standby
        points: 2
        trial:
          program: clerk
          does:
            en: We shifted the clock of clerk-1 by ${skew}, and let clerk-0 lead.
            ko: clerk-1의 시계를 ${skew}만큼 어긋나게 맞추고 clerk-0을 리더로 만들었습니다.
          setup: *setup
          mayFail: true
          # The replica is down while its clock is set, so it never sees the time jump.
          steps:
            - *hold-back
            - &skew {fault: {id: skew, clockSkew: {target: program/clerk-1, by: "${skew}"}}}
            - *until-0
            - heal: held-back
          checks:
            - title: {en: clerk-0 keeps the Lease, ko: clerk-0이 Lease를 지킨다}
              always: 30s
              has: {of: lease/clerk, fields: {spec: {holderIdentity: clerk-0}}}
              says:
                - en: clerk-1 took the Lease, although clerk-0 was alive and renewing it.
                  ko: clerk-0이 살아서 갱신하고 있는데도 clerk-1이 Lease를 가져갔습니다.
            - *lease-rules
            - *ledger-rules
            - *progress
      - id: fast-leader
        points: 2
        trial:
          program: clerk
          does:
            en: We shifted the clock of clerk-1 by ${skew}. We killed clerk-0, so clerk-1 had to take over. Then we restarted clerk-0, and killed clerk-1.
            ko: clerk-1의 시계를 ${skew}만큼 어긋나게 맞췄습니다. clerk-0을 죽여서 clerk-1이 인수해야 하는 상황을 만들었습니다. 그다음 clerk-0을 다시 시작하고 clerk-1을 죽였습니다.
          setup: *setup
          mayFail: true
          steps:
            - *hold-back
            - *skew
            - *until-0
            - heal: held-back
            - fault: {id: first, kill: program/clerk-0}
            - *until-1
            - heal: first
            - fault: {id: second, kill: program/clerk-1}
            - *until-0
          checks: [*lease-rules, *ledger-rules, *both-led]
  - id: fence
    checks:
      - id: before-write
        points: 4
        trial:
          program: clerk
          does:
            en: We started both replicas, and waited for three entries. If the leader changed, we waited another 25 seconds.
            ko: 두 레플리카를 시작하고 항목이 세 개가 될 때까지 기다렸습니다. 리더가 바뀌었으면 25초를 더 기다렸습니다.
          setup: *setup
          mayFail: true
          steps:
            - *three-entries
            # Only after a takeover, this waits for the old leader to resume. The undisturbed run stays short, so a pause
            # is tried at every write.
            - wait:
                until: {cel: lease.spec.leaseTransitions == 0, objects: {lease: lease/clerk}}
                atMost: 25s
          faults: [pause]
          checks: [*lease-rules, *ledger-rules, *progress]
      - id: before-read
        points: 4
        after: [before-write]
        trial:
          program: clerk
          does:
            en: Three times, we paused the leader just after a renewal, and resumed it when the other replica had written.
            ko: 리더를 갱신 직후에 멈췄다가 다른 레플리카가 기록하면 깨우기를 세 번 반복했습니다.
          setup: *setup
          mayFail: true
          # A request takes a little over 5 ms, so the pauses come before the first, second and third request after a renewal.
          steps:
            - *hold-back
            - *until-0
            - heal: held-back
            - &renewed
              wait:
                until:
                  cel: int(lease.metadata.resourceVersion) > int(ledger.metadata.resourceVersion)
                  objects: {ledger: Ledger/sales, lease: lease/clerk}
                atMost: 15s
            - fault: {id: first, pause: program/clerk-0}
            - *until-1
            - heal: first
            - *renewed
            - wait: 7ms
            - fault: {id: second, pause: program/clerk-1}
            - *until-0
            - heal: second
            - *renewed
            - wait: 14ms
            - fault: {id: third, pause: program/clerk-0}
            - *until-1
            - heal: third
            - wait: 6s
          checks:
            - *lease-rules
            - *ledger-rules
            - title: {en: Each paused leader is replaced, ko: 멈춘 리더는 매번 교체된다}
              cel: >-
                ledger.spec.entries.transformList(i, e, i > 0 && e.writer != ledger.spec.entries[i - 1].writer, i).size() >= 3
              objects: *objects
              says:
                - en: A paused leader was not replaced within 35 seconds. A replica that has lost the Lease must remain a candidate.
                  ko: 멈춘 리더가 35초 안에 교체되지 않았습니다. Lease를 잃은 레플리카도 계속 후보로 남아야 합니다.
