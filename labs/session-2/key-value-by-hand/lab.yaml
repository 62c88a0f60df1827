# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: key-value-by-hand, number: "2.1"}
title: {en: Key-value by hand, ko: 키-값 저장소 직접 다루기}
minutes: 20
cluster:
  etcd: {members: 1}
variants:
  mistake: {choice: [typo, range, tail]}
  customer: {integer: [11, 98]}
  points: {integer: [100, 499]}
  newPoints: {integer: [500, 999]}
setup:
  - etcdctl: put /config/blog/theme dark
  - etcdctl: put /config/shop/currency KRW
  - etcdctl: put /config/shop/tax 10
  - etcdctl: put /config/shop/theme red
  - etcdctl: put /config/shop-admin/theme light
  - etcdctl: put /config/shop-admin/users 12
tasks:
  - id: close-the-shop
    checks:
      - id: key1
        points: 1
        changed: {key: key1, to: {value: value1}}
      - id: closed
        points: 0
        etcd: {keys: [{prefix: /config/shop/, count: 0}]}
      - id: left
        points: 6
        after: [closed]
        etcd:
          keys:
            - {key: /config/blog/theme, value: dark}
            - {key: /config/shop-admin/theme, value: light}
            - {key: /config/shop-admin/users, value: "12"}
      - id: deleted
        points: 3
        after: [closed]
        answer: {form: {type: number}, equals: "5", penalty: 2, freeTries: 1}
  - id: your-turn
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
    checks:
      - id: others
        points: 3
        hide: wanted
        etcd:
          keys:
            - {key: "/customers/${customer}3", value: gold}
            - {key: "/customers/${customer}3/points"}
            - {key: "/customers/${customer}7", value: silver}
            - {key: "/customers/${customer}7/points", value: "${points}0"}
      - id: latest
        points: 2
        after: [others]
        hide: wanted
        etcd: {keys: [{key: "/customers/${customer}3/points", value: "${newPoints}0"}]}
      - id: erased
        points: 2
        after: [latest]
        etcd: {keys: [{key: "/customers/${customer}", count: 0}, {prefix: "/customers/${customer}/", count: 0}]}
