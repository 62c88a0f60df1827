# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: replace-a-member, number: "2.9"}
title: {en: Replace a member, ko: 멤버 교체하기}
minutes: 25
cluster:
  etcd: {members: 3}
variants:
  leftover: {choice: [voter, typo, learner]}
  ticket: {integer: [1000, 9999]}
setup:
  # The chapter's diagram shows a write that goes directly to the leader.
  - etcdctl: "move-leader ${etcd.members[0].id}"
  - etcdctl: put maintenance free
  # etcd changes its membership only after the members have been connected for five seconds.
  - wait: 6s
tasks:
  - id: claim
    checks:
      - id: refused
        points: 0
        trace:
          order:
            - &claim {kind: Txn, fields: {key: maintenance, compares: 1, writes: [Put maintenance]}}
            - &failure {kind: TxnResponse, fields: {succeeded: false}}
            - *claim
            - *failure
        says: [{en: "Fewer than two claims have ended with FAILURE.", ko: "FAILURE로 끝난 선점 시도가 아직 두 번이 되지 않습니다."}]
      - id: respected
        points: 0
        cel:
          cel: "writes.exists(w, w.value == 'upgrade' && !writes.exists(next, next.version == w.version + 1 && next.value == 'etcd3'))"
          history: {writes: maintenance}
        says:
          - en: "The value was never upgrade, or etcd3 has overwritten it. Run the first test."
            ko: "값이 upgrade인 적이 없거나 etcd3으로 덮어썼습니다. 첫 번째 시험을 하세요."
      - id: claimed
        points: 2
        after: [refused, respected]
        trace: {order: [*claim, &success {kind: TxnResponse, fields: {succeeded: true}}]}
        says:
          - en: "No transaction that compares and writes maintenance has ended with SUCCESS yet."
            ko: "maintenance를 비교하고 쓰는 트랜잭션이 SUCCESS로 끝난 적이 아직 없습니다."
      - id: exclusive
        points: 0
        after: [claimed]
        trace: {order: [*claim, *success, *claim, *failure]}
        says:
          - en: "Since the SUCCESS, no second attempt to claim maintenance has ended with FAILURE."
            ko: "SUCCESS 이후에 maintenance를 다시 선점하려다 FAILURE로 끝난 트랜잭션이 없습니다."
      - id: value
        points: 2
        after: [exclusive]
        changed: {key: maintenance, from: {value: free}, to: {value: etcd3}}
  - id: replace
    setup:
      - wait: 1s
      - fault: {id: disk, wipeDisk: etcd/etcd3}
    checks:
      - id: promoted
        points: 2
        trace: {order: [{kind: MemberPromoteResponse, text: members=}]}
        says: [{en: "No learner has been promoted in this task.", ko: "이 과제에서 승격된 러너가 없습니다."}]
      - id: voters
        points: 6
        after: [promoted]
        eventually: 5s
        etcd: {members: 3, inSync: true}
  - id: your-turn
    setup:
      - wait: 6s
      # Only etcd1 and etcd2 stay, however far the student got in the previous task.
      - &remove-last
        etcdctl: "member ${size(etcd.members) > 2 ? 'remove ' + etcd.members[size(etcd.members) - 1].id : 'list'}"
      - *remove-last
      - wait: 6s
      - etcdctl: put maintenance ticket-${ticket}
      - {only: {leftover: typo}, etcdctl: "member add etcd3 --learner --peer-urls=https://ectd3:2380"}
      - {only: {leftover: voter}, etcdctl: "member add etcd3 --learner --peer-urls=https://etcd3:2380"}
      - {only: {leftover: learner}, etcdctl: "member add etcd4 --learner --peer-urls=https://etcd4:2380"}
      - {only: {leftover: learner}, etcdctl: "member add etcd3 --peer-urls=https://etcd3:2380"}
      - {only: {leftover: [voter, learner]}, start: etcd/etcd3}
      - wait: 2s
      - {only: {leftover: voter}, etcdctl: "member add etcd4 --peer-urls=https://etcd4:2380"}
      - {only: {leftover: learner}, fault: {id: second-disk, wipeDisk: etcd/etcd3}}
    checks:
      - id: healthy
        points: 5
        eventually: 5s
        all:
          - etcd: {members: 3, inSync: true}
          - up: etcd/etcd3
      - id: copy-kept
        points: 0
        changed: {key: last-repair, how: deleted, is: 0}
      - id: closed
        points: 3
        after: [healthy, copy-kept]
        all:
          - etcd: {keys: [{key: maintenance, value: free}, {key: last-repair, value: "ticket-${ticket}"}]}
          - cel:
              cel: >-
                copy[0].revision == status.filter(s, s.value == 'free'
                && status.exists(t, t.value == 'ticket-${ticket}' && t.revision < s.revision))[0].revision
              history: {status: maintenance, copy: last-repair}
            says: [{en: One key changed before the other. Take that back with labkit undo., ko: 한 키가 먼저 바뀌었습니다. labkit undo로 되돌리세요.}]
