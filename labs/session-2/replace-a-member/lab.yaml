# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: replace-a-member, number: "2.9"}
title: {en: Replace a member, ko: 멤버 교체하기}
minutes: 25
objectives:
  - en: You can use a transaction to write only if a condition holds, and to change several keys at once.
    ko: 트랜잭션으로 조건이 맞을 때만 쓰고, 여러 키를 한꺼번에 바꿀 수 있습니다.
  - en: You can replace a member that has lost its data, while the cluster keeps running.
    ko: 클러스터를 멈추지 않고 데이터를 잃은 멤버를 교체할 수 있습니다.
  - en: You can read a member list, and say which members count toward the quorum.
    ko: 멤버 목록을 보고 어느 멤버가 쿼럼 계산에 들어가는지 말할 수 있습니다.
cluster:
  etcd: {members: 3}
variants:
  leftover: {choice: [voter, typo, learner]}
  ticket: {integer: [1000, 9999]}
submission:
  continues: ["8382164047253984595"]
setup:
  # The chapter's diagram shows a write that goes directly to the leader.
  - etcdctl: "move-leader ${etcd.members[0].id}"
  - etcdctl: put maintenance free
  # etcd changes its membership only after the members have been connected for five seconds.
  - wait: 6s
tasks:
  - id: claim
    title: {en: Announce the repair, ko: 작업 선점하기}
    hints:
      - afterFailed: claimed
        en: "A plain put does not count, because it would overwrite a colleague's claim. If you have used one, set the key back to `free` first."
        ko: "그냥 put으로 쓰면 동료가 선점한 것을 덮어쓸 수 있으므로 인정되지 않습니다. 이미 그렇게 썼다면 먼저 값을 `free`로 되돌리세요."
      - en: "Start from the example in the instructions. Which value must the comparison expect, and which one must the put write?"
        ko: "본문의 예제에서 시작하세요. 비교할 값은 무엇이고, put으로 쓸 값은 무엇이어야 할까요?"
    checks:
      - id: refused
        title: {en: Your transaction fails in two of the tests, ko: 두 시험에서 트랜잭션이 실패한다}
        points: 0
        waivedFor: &one-attempt ["8e94a36e130dd421"]
        trace:
          order:
            - &claim {kind: Txn, fields: {key: maintenance, compares: 1, writes: [Put maintenance]}}
            - &failure {kind: TxnResponse, fields: {succeeded: false}}
            - *claim
            - *failure
        says: [{en: "Fewer than two claims have ended with FAILURE.", ko: "FAILURE로 끝난 선점 시도가 아직 두 번이 되지 않습니다."}]
      - id: respected
        title: {en: Your transaction leaves the value upgrade alone, ko: 트랜잭션이 값 upgrade를 그대로 둔다}
        points: 0
        waivedFor: *one-attempt
        cel:
          cel: "writes.exists(w, w.value == 'upgrade' && !writes.exists(next, next.version == w.version + 1 && next.value == 'etcd3'))"
          history: {writes: maintenance}
        says:
          - en: "The value was never upgrade, or etcd3 has overwritten it. Run the first test."
            ko: "값이 upgrade인 적이 없거나 etcd3으로 덮어썼습니다. 첫 번째 시험을 하세요."
      - id: claimed
        title: {en: A transaction with one comparison has succeeded, ko: 비교가 하나 있는 트랜잭션이 성공했다}
        points: 2
        after: [refused, respected]
        trace: {order: [*claim, &success {kind: TxnResponse, fields: {succeeded: true}}]}
        says:
          - en: "No transaction that compares and writes maintenance has ended with SUCCESS yet."
            ko: "maintenance를 비교하고 쓰는 트랜잭션이 SUCCESS로 끝난 적이 아직 없습니다."
      - id: exclusive
        title: {en: A second claim fails, ko: 두 번째 선점은 실패한다}
        points: 0
        after: [claimed]
        waivedFor: *one-attempt
        trace: {order: [*claim, *success, *claim, *failure]}
        says:
          - en: "Since the SUCCESS, no second attempt to claim maintenance has ended with FAILURE."
            ko: "SUCCESS 이후에 maintenance를 다시 선점하려다 FAILURE로 끝난 트랜잭션이 없습니다."
      - id: value
        title: {en: maintenance changed from free to etcd3, ko: maintenance의 값이 free에서 etcd3으로 바뀌었다}
        points: 2
        after: [exclusive]
        changed: {key: maintenance, from: {value: free}, to: {value: etcd3}}
  - id: replace
    title: {en: Replace etcd3, ko: etcd3 교체하기}
    setup:
      - wait: 1s
      - fault: {id: disk, wipeDisk: etcd/etcd3}
    hints:
      - afterFailed: promoted
        en: "There are four steps: remove, add as a learner, start, and promote. `etcdctl member list -w table` shows how far you are."
        ko: "제거, 러너로 추가, 시작, 승격의 네 단계입니다. 어디까지 왔는지는 `etcdctl member list -w table`로 확인하세요."
      - en: "The new member has a new ID. If etcd reports an unhealthy cluster or a learner that is not in sync, check that the members are running, and try again in five seconds."
        ko: "새 멤버는 ID도 새로 받습니다. unhealthy cluster나 in sync 오류가 나오면 멤버들이 실행 중인지 확인하고 5초 뒤에 다시 해 보세요."
      - en: "If you added etcd3 without --learner, remove it and add it again."
        ko: "--learner 없이 etcd3을 추가했다면 제거하고 다시 추가하세요."
    checks:
      - id: promoted
        title: {en: You promoted a learner, ko: 러너를 승격했다}
        points: 2
        trace: {order: [{kind: MemberPromoteResponse, text: members=}]}
        says: [{en: "No learner has been promoted in this task.", ko: "이 과제에서 승격된 러너가 없습니다."}]
      - id: voters
        points: 6
        after: [promoted]
        eventually: 5s
        etcd: {members: 3, inSync: true}
  - id: your-turn
    title: {en: "Your turn: finish a colleague's repair", ko: "직접 해 보기: 동료의 작업 마무리하기"}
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
    hints:
      - afterFailed: healthy
        en: "A cluster that accepts writes may still have no member to spare. Which members vote, and which of them respond?"
        ko: "쓰기가 된다고 해서 멤버를 더 잃어도 되는 것은 아닙니다. 어느 멤버가 투표하고, 그중 어느 멤버가 응답하나요?"
      - en: "Read STATUS, PEER ADDRS and IS LEARNER in `etcdctl member list -w table` carefully. `started` only means that a member has run at some time, so compare the list with `etcdctl endpoint status`."
        ko: "`etcdctl member list -w table`의 STATUS, PEER ADDRS, IS LEARNER를 꼼꼼히 읽으세요. `started`는 한 번이라도 실행된 적이 있다는 뜻일 뿐이니 `etcdctl endpoint status`와 비교하세요."
      - en: "Remove each member that has a wrong address or has lost its data. Then take etcd3 through the steps that remain: add, start, promote. Finally, send one transaction with two put lines."
        ko: "주소가 잘못되었거나 데이터를 잃은 멤버를 모두 제거하세요. 그런 다음 etcd3에 추가, 시작, 승격 가운데 남은 단계를 진행하세요. 마지막으로 put이 두 줄 들어 있는 트랜잭션 하나를 보내세요."
    explanation:
      en: "Only two voting members were running, and the quorum was two, so one more failure would have stopped all writes. The quorum depends on the member list: a voting member counts even if it is not running, and a learner never counts."
      ko: "실행 중인 투표 멤버가 둘뿐이고 쿼럼도 둘이어서, 하나만 더 고장 나면 쓰기가 모두 멈출 상황이었습니다. 쿼럼은 멤버 목록으로 정해집니다. 투표 멤버는 실행 중이 아니어도 계산에 들어가고, 러너는 들어가지 않습니다."
    checks:
      - id: healthy
        points: 5
        eventually: 5s
        all:
          - etcd: {members: 3, inSync: true}
          - up: etcd/etcd3
      - id: copy-kept
        title: {en: last-repair was not deleted, ko: last-repair를 지우지 않았다}
        points: 0
        changed: {key: last-repair, how: deleted, is: 0}
      - id: closed
        title: {en: The ticket moved to last-repair in one step, ko: 티켓을 last-repair로 한 번에 옮겼다}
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
