# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: lost-quorum, number: "2.5"}
title: {en: Partition and lost quorum, ko: 네트워크 분할과 쿼럼 상실}
minutes: 25
objectives:
  - en: You can say which side of a partition accepts writes, and which requests a member on the other side still serves.
    ko: 네트워크가 분할되었을 때 어느 쪽이 쓰기를 받아들이는지, 다른 쪽 멤버는 무엇에 응답하는지 말할 수 있습니다.
  - en: You can explain what a timeout does and does not tell you about a write.
    ko: 쓰기가 타임아웃으로 끝났을 때 무엇을 알 수 있고 무엇을 알 수 없는지 설명할 수 있습니다.
cluster:
  etcd: {members: 3}
variants:
  isolated: {choice: [etcd2, etcd3]}
  # The first digits of the order numbers.
  first: {integer: [10, 99]}
  second: {integer: [10, 99]}
  third: {integer: [10, 99]}
submission:
  continues: ["2129929936182756393", "11803309310970511490"]
setup:
  # The leader is on the minority side.
  - etcdctl: "move-leader ${etcd.members[2].id}"
  - etcdctl: put color white
tasks:
  - id: partition
    title: {en: Cut off the leader, ko: 리더를 고립시키기}
    hints:
      - afterFailed: majority
        en: "Only the side with two members accepts a write, so give etcdctl only their addresses. `labkit fault` shows whether the partition is active."
        ko: "멤버가 둘인 쪽만 쓰기를 받으므로 etcdctl에 그 둘의 주소만 지정하세요. 네트워크가 분할되어 있는지는 `labkit fault`로 볼 수 있습니다."
      - afterFailed: green
        en: "Write green again. If `color` is red, the partition ended before etcd3 had given up on that write. If it is blue, you started the next task too early, so repeat that task when this one is done."
        ko: "green을 다시 쓰세요. color가 red라면 etcd3이 그 쓰기를 포기하기 전에 분할이 끝난 것입니다. blue라면 다음 과제를 너무 일찍 시작한 것이니, 이 과제가 끝난 뒤에 그 과제를 한 번 더 하세요."
      - afterFailed: together
        en: "After the partition is healed, etcd3 needs a moment to catch up. Wait a few seconds, and then run `labkit check` again. If `labkit fault` still shows the partition, heal it."
        ko: "네트워크 분할을 복구한 뒤 etcd3이 따라잡는 데 시간이 조금 걸립니다. 몇 초 뒤에 labkit check를 다시 실행하세요. labkit fault에 분할이 아직 보이면 복구하세요."
      - afterFailed: stale
        en: "The question is about the color that etcd3 still had while the other two had green. To repeat the experiment, run `labkit reset --task`."
        ko: "나머지 둘에 green이 있는 동안 etcd3에 남아 있던 색을 묻는 질문입니다. 실험을 다시 하려면 `labkit reset --task`를 실행하세요."
    checks:
      - id: cut
        title: {en: "etcd3 was cut off, and the other two elected a leader", ko: "etcd3이 고립되었고, 나머지 둘이 리더를 뽑았다"}
        points: 0
        sometime: task
        while: {fault: partition}
        etcd: {leaderChanged: true}
      - id: majority
        points: 2
        after: [cut]
        changed: {key: color, to: {value: green}, while: {fault: partition}}
      - id: refused
        title: {en: You sent a write to the isolated member, ko: 고립된 멤버에 쓰기를 보냈다}
        points: 0
        after: [cut]
        waivedFor: &not-recorded ["bb06b05f5f5c1a02", "94c27a46b20cba8a"]
        trace: {order: [{to: etcd3, kind: Put, fields: {key: color}}], while: {fault: partition}}
      - id: green
        points: 1
        after: [majority, refused]
        etcd: {keys: [{key: color, value: green}]}
      - id: together
        points: 1
        after: [majority]
        eventually: 10s
        etcd: {inSync: true}
      - id: asked
        title: {en: You read color from the isolated member with --consistency=s, ko: 고립된 멤버에서 color를 --consistency=s로 읽었다}
        points: 0
        after: [cut]
        waivedFor: *not-recorded
        trace: {order: [{to: etcd3, kind: Range, fields: {key: color, serializable: true}}], while: {fault: partition}}
        says:
          - en: "etcd3 has received no read of the key color with --consistency=s while it was cut off."
            ko: "etcd3은 고립된 동안 --consistency=s를 붙인 키 color 읽기를 받지 않았습니다."
      - id: stale
        title: {en: You know which value the isolated member had, ko: 고립된 멤버가 가진 값을 안다}
        points: 3
        after: [refused, together, asked]
        # A student may have written other colors before the partition.
        answer:
          form:
            type: choice
            options: [blue, green, red, white]
            aliases: {blue: [파란색], green: [초록색, 녹색], red: [빨간색], white: [흰색, 하얀색]}
          oneOf:
            cel: >-
              ['white'] + color.filter(write,
              color.all(other, other.value != 'green' || other.revision > write.revision)).map(write, write.value)
            history: {color: color}
          penalty: 2
  - id: slow
    title: {en: The same error again, ko: 같은 오류를 한 번 더}
    hints:
      - afterFailed: held
        en: "Send the write after you hold the messages, and release them only when etcdctl has given up."
        ko: "메시지를 붙잡아 둔 뒤에 쓰기를 보내고, etcdctl이 포기한 다음에 메시지를 푸세요."
      - afterFailed: meaning
        en: "You got the same error twice. Was the value stored in both cases?"
        ko: "같은 오류를 두 번 보았습니다. 나중에 그 값이 있었나요? 두 번 다 그랬나요?"
    checks:
      - id: held
        points: 0
        changed: {key: color, to: {value: blue}, while: {fault: hold}}
      - id: stored
        points: 4
        after: [held]
        eventually: 10s
        etcd: {keys: [{key: color, value: blue}]}
      - id: meaning
        title: {en: You know what the error says about the value, ko: 오류가 값에 대해 무엇을 말해 주는지 안다}
        points: 4
        after: [stored]
        answer:
          form:
            type: choice
            options: [stored, lost, unknown]
            aliases: {stored: [저장, 저장됨], lost: [유실, 유실됨], unknown: [알 수 없음, 알 수 없다, 모름]}
          equals: "'unknown'"
          penalty: 2
  - id: your-turn
    title: {en: "Your turn: charge each order once", ko: "직접 해 보기: 주문마다 한 번만 결제하기"}
    setup:
      - wait: {until: "etcd.leader.name != '' && etcd.members.all(m, m.term == etcd.term && m.revision == etcd.revision)", atMost: 30s}
      - etcdctl: "move-leader ${etcd.members[0].id}"
      - etcdctl: |
          txn

          put orders/${first}3 4500
          put orders/${second}8 6000
          put orders/${second}1 9000
          put orders/${third}6 4000
          put orders/${third}4 8500
          put orders/${first}9 12000
      - etcdctl: put paid/${first}3 4500
      - etcdctl: put paid/${second}8 6000
      - wait: 500ms
      - {only: {isolated: etcd2}, fault: {id: switch, partition: "etcd2 | etcd1, etcd3"}}
      - {only: {isolated: etcd3}, fault: {id: router, partition: "etcd3 | etcd1, etcd2"}}
      - etcdctl: put paid/${second}1 9000
      - etcdctl: put paid/${third}6 4000
      - etcdctl: put incident "Six payments timed out"
      - wait: 3s
    hints:
      - afterFailed: paid
        en: "A timeout does not tell you whether a payment was stored. Which members can tell you, and which one only seems to?"
        ko: "타임아웃만으로는 결제가 저장되었는지 알 수 없습니다. 어느 멤버의 답은 믿을 수 있고, 어느 멤버의 답은 믿을 수 없을까요?"
      - en: "`etcdctl endpoint status` shows the address of the member without a leader. Set ETCDCTL_ENDPOINTS to a single address, and list paid/ on each side of the partition."
        ko: "`etcdctl endpoint status`에 리더가 없는 멤버의 주소가 나옵니다. ETCDCTL_ENDPOINTS에 주소를 하나만 넣고, 분할된 양쪽에서 paid/ 목록을 읽어 보세요."
      - en: "Before you write, note the payments that the leader has and the isolated member (--consistency=s) lacks: they are the answer. Then send the leader only the payments that it lacks. If you have healed the partition, run `labkit reset --task`."
        ko: "쓰기 전에, 리더에는 있고 고립된 멤버(--consistency=s)에는 없는 결제를 적어 두세요. 그것이 답입니다. 그런 다음 리더에도 없는 결제만 리더에 쓰세요. 분할을 이미 복구했다면 `labkit reset --task`를 실행하세요."
    explanation:
      en: "All six payments got the same error, but four were stored. ${isolated} knew of only two, so a local read there was no basis for a retry. A program should check and write in one transaction (lab 2.9), because a delayed write can still arrive after its read."
      ko: "여섯 건 모두 같은 오류로 끝났지만 네 건은 저장되어 있었습니다. ${isolated}에는 그중 두 건만 있었으므로, 그 멤버의 값만 보고 재시도하면 안 됩니다. 읽은 뒤에 지연된 쓰기가 도착할 수도 있으니, 프로그램에서는 확인과 쓰기를 트랜잭션 하나로 묶어야 합니다(실습 2.9)."
    checks:
      - id: paid
        title: {en: Every order is paid with the right amount, ko: 모든 주문이 올바른 금액으로 결제되었다}
        points: 1
        etcd:
          keys:
            - {prefix: paid/, count: 6}
            - {key: "paid/${third}4", value: "8500"}
            - {key: "paid/${first}9", value: "12000"}
      - id: once
        title: {en: "Each order was charged once, and nothing else", ko: "주문마다 한 번씩만 결제되었고, 그 밖의 결제는 없다"}
        points: 5
        after: [paid]
        changed: {prefix: paid/, is: 2}
      - id: twice
        title: {en: "You know which orders your colleague would have charged twice", ko: 동료의 방법으로는 어느 주문이 두 번 결제되는지 안다}
        points: 4
        answer:
          form:
            type: list
            of: text
            pattern: '(?:paid/|orders/)?([0-9]{3})'
            expects:
              en: Give the numbers of the orders, separated by commas.
              ko: 주문 번호를 쉼표로 구분해 쓰세요.
          equals: "['${second}1', '${third}6']"
          anyOrder: true
          penalty: 2
          freeTries: 1
