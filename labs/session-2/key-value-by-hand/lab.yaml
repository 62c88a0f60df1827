# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: key-value-by-hand, number: "2.1"}
title: {en: Key-value by hand, ko: 키-값 저장소 직접 다루기}
minutes: 20
objectives:
  - en: You can store, read and delete keys in etcd.
    ko: etcd에 키를 저장하고, 읽고, 지울 수 있습니다.
  - en: You can explain why a prefix is not a folder, and delete by prefix safely.
    ko: 접두사가 왜 폴더가 아닌지 설명하고, 접두사로 키를 안전하게 지울 수 있습니다.
cluster:
  etcd: {members: 1}
variants:
  mistake: {choice: [typo, range, tail]}
  customer: {integer: [11, 98]}
  points: {integer: [100, 499]}
  newPoints: {integer: [500, 999]}
submission:
  continues: ["5991354144444519932", "4434439698711906847"]
setup:
  - etcdctl: put /config/blog/theme dark
  - etcdctl: put /config/shop/currency KRW
  - etcdctl: put /config/shop/tax 10
  - etcdctl: put /config/shop/theme red
  - etcdctl: put /config/shop-admin/theme light
  - etcdctl: put /config/shop-admin/users 12
tasks:
  - id: close-the-shop
    title: {en: Delete the shop's settings, ko: 쇼핑몰 설정 지우기}
    hints:
      - afterFailed: key1
        en: "The command is `etcdctl put KEY VALUE`."
        ko: "명령은 `etcdctl put 키 값`입니다."
      - afterFailed: left
        en: "`etcdctl get --prefix /config/` shows the current settings. With `--rev=7`, it shows the original ones."
        ko: "etcdctl get --prefix /config/는 지금 설정을 보여 줍니다. --rev=7을 붙이면 처음 설정을 보여 줍니다."
      - afterFailed: left
        en: "Read the missing settings with `--rev=7`, and store each one again with `etcdctl put`."
        ko: "없어진 설정을 `--rev=7`로 읽고, `etcdctl put`으로 하나씩 다시 저장하세요."
      - afterFailed: deleted
        en: "The question is about the prefix without a trailing slash. Which of the original keys begin with these characters?"
        ko: "끝에 슬래시가 없는 접두사에 관한 질문입니다. 처음에 있던 키 가운데 이 글자로 시작하는 것은 무엇인가요?"
    checks:
      - id: key1
        points: 1
        changed: {key: key1, to: {value: value1}}
      - id: closed
        points: 0
        etcd: {keys: [{prefix: /config/shop/, count: 0}]}
      - id: left
        title: {en: The blog and shop-admin have their original settings, ko: blog와 shop-admin의 설정은 처음 그대로다}
        points: 6
        after: [closed]
        etcd:
          keys:
            - {key: /config/blog/theme, value: dark}
            - {key: /config/shop-admin/theme, value: light}
            - {key: /config/shop-admin/users, value: "12"}
      - id: deleted
        title: {en: You know how many keys match the prefix /config/shop, ko: 접두사 /config/shop에 해당하는 키가 몇 개인지 안다}
        points: 3
        after: [closed]
        answer: {form: {type: number}, equals: "5", penalty: 2, freeTries: 1}
  - id: your-turn
    title: {en: "Your turn: repair a deletion", ko: "직접 해 보기: 잘못된 삭제 바로잡기"}
    setup:
      - etcdctl: put /ticket "Delete customer ${customer}"
      - etcdctl: |
          txn

          put /customers/${customer} basic
          put /customers/${customer}/city Busan
          put /customers/${customer}/points 40
          put /customers/${customer}3 gold
          put /customers/${customer}3/points 75
          put /customers/${customer}7 silver
          put /customers/${customer}7/points ${points}0
      - {only: {mistake: typo}, etcdctl: "del --prefix /customers/${customer}3"}
      - {only: {mistake: range}, etcdctl: "del /customers/${customer}/ /customers/${customer}7/"}
      - {only: {mistake: tail}, etcdctl: "del /customers/${customer}/points /customers0"}
      - etcdctl: put /customers/${customer}3/points ${newPoints}0
    hints:
      - afterFailed: others
        en: "The current keys do not tell you what is missing. What did /customers/ contain before the mistake?"
        ko: "지금 있는 키만 봐서는 무엇이 없어졌는지 알 수 없습니다. 실수하기 전에는 /customers/에 무엇이 있었을까요?"
      - en: "`etcdctl get /ticket -w fields` shows the current Revision. Go back from there with --rev, one revision at a time, and compare the lists."
        ko: "`etcdctl get /ticket -w fields`의 Revision이 현재 리비전입니다. --rev로 하나씩 거슬러 올라가며 목록을 비교하세요."
      - en: "All keys existed one revision after the ticket was written. Put back only the other customers' missing keys. Then delete the key /customers/ID and the prefix /customers/ID/ with two commands."
        ko: "티켓이 저장된 바로 다음 리비전에는 키가 모두 있습니다. 다른 고객의 키 가운데 없어진 것만 다시 쓰세요. 그런 다음 키 /customers/ID와 접두사 /customers/ID/를 따로 지우세요."
    explanation:
      en: "The prefix /customers/${customer} also matches customer ${customer}3, and /customers/${customer}/ misses the customer's main key. An old revision shows what was lost, but copying all of it back would undo the writes that came later."
      ko: "접두사 /customers/${customer}에는 고객 ${customer}3도 포함되고, 끝에 슬래시를 붙이면 고객의 기본 키가 빠집니다. 예전 리비전을 보면 무엇을 잃었는지 알 수 있지만, 통째로 다시 쓰면 그 뒤의 변경까지 되돌리게 됩니다."
    checks:
      - id: others
        title: {en: The other customers have all their keys, ko: 다른 고객의 키가 모두 있다}
        points: 3
        etcd:
          keys:
            - {key: "/customers/${customer}3", value: gold}
            - {key: "/customers/${customer}3/points"}
            - {key: "/customers/${customer}7", value: silver}
            - {key: "/customers/${customer}7/points", value: "${points}0"}
      - id: latest
        title: {en: No later change was undone, ko: 그 뒤의 변경을 되돌리지 않았다}
        points: 2
        after: [others]
        hint:
          en: One key was written again after the mistake, and you replaced that value. It is still in the history.
          ko: 실수 이후에 다시 쓰인 키가 하나 있는데, 그 값을 덮어썼습니다. 그 값은 아직 이력에 있습니다.
        etcd: {keys: [{key: "/customers/${customer}3/points", value: "${newPoints}0"}]}
      - id: erased
        title: {en: The customer in the ticket has no keys left, ko: 티켓에 적힌 고객의 키가 남아 있지 않다}
        points: 2
        after: [latest]
        etcd: {keys: [{key: "/customers/${customer}", count: 0}, {prefix: "/customers/${customer}/", count: 0}]}
