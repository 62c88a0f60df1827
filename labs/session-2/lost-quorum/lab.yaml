# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: lost-quorum, number: "2.5"}
title: {en: Partition and lost quorum, ko: 네트워크 분할과 쿼럼 상실}
minutes: 25
cluster:
  etcd: {members: 3}
variants:
  isolated: {choice: [etcd2, etcd3]}
  # The first digits of the order numbers.
  first: {integer: [10, 99]}
  second: {integer: [10, 99]}
  third: {integer: [10, 99]}
setup:
  # The leader is on the minority side.
  - etcdctl: "move-leader ${etcd.members[2].id}"
  - etcdctl: put color white
tasks:
  - id: partition
    checks:
      - id: cut
        points: 0
        sometime: task
        while: {fault: partition}
        etcd: {leaderChanged: true}
      - id: majority
        points: 2
        after: [cut]
        changed: {key: color, to: {value: green}, while: {fault: partition}}
      - id: refused
        points: 0
        after: [cut]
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
        points: 0
        after: [cut]
        trace: {order: [{to: etcd3, kind: Range, fields: {key: color, serializable: true}}], while: {fault: partition}}
        says:
          - en: "etcd3 has received no read of the key color with --consistency=s while it was cut off."
            ko: "etcd3은 고립된 동안 --consistency=s를 붙인 키 color 읽기를 받지 않았습니다."
      - id: stale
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
    checks:
      - id: paid
        points: 1
        hide: facts
        etcd:
          keys:
            - {prefix: paid/, count: 6}
            - {key: "paid/${third}4", value: "8500"}
            - {key: "paid/${first}9", value: "12000"}
      - id: once
        points: 5
        after: [paid]
        hide: wanted
        changed: {prefix: paid/, is: 2}
      - id: twice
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
