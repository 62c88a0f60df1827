# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: key-value-by-hand, number: "2.1"}
title: {en: Key-value by hand, ko: 키-값 저장소 직접 다루기}
minutes: 10
objectives:
  - en: You can store, read and delete keys in etcd.
    ko: etcd에 키를 저장하고, 읽고, 지울 수 있습니다.
  - en: You can explain why a prefix is not a folder, and delete by prefix safely.
    ko: 접두사가 왜 폴더가 아닌지 설명하고, 접두사로 키를 안전하게 지울 수 있습니다.
cluster:
  etcd: {members: 1}
submission: {allow: [etcdctl, fault, heal, wait, fastForward, answer]}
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
        en: "etcdctl put key1 value1"
        ko: "etcdctl put key1 value1"
      - afterFailed: left
        en: "`etcdctl get --prefix /config/` shows the current settings. With `--rev=7`, it shows the original ones."
        ko: "etcdctl get --prefix /config/는 지금 설정을 보여 줍니다. --rev=7을 붙이면 처음 설정을 보여 줍니다."
      - afterFailed: left
        en: "Two shop-admin settings must exist. Run `etcdctl put /config/shop-admin/theme light` and `etcdctl put /config/shop-admin/users 12`."
        ko: "shop-admin의 설정 두 개가 있어야 합니다: etcdctl put /config/shop-admin/theme light 그리고 etcdctl put /config/shop-admin/users 12"
      - afterFailed: deleted
        en: "The question is about the prefix without a trailing slash. Count the keys that originally matched it: etcdctl get --prefix /config/shop --keys-only --rev=7"
        ko: "끝에 슬래시가 없는 접두사에 관한 질문입니다. 처음 상태에서 키를 세어 보세요: etcdctl get --prefix /config/shop --keys-only --rev=7"
    checks:
      - id: key1
        title: {en: key1 has the value value1, ko: key1의 값이 value1이다}
        points: 1
        etcd: {keys: [{key: key1, value: value1}]}
      - id: left
        title: {en: Only the blog and shop-admin settings are left, ko: blog와 shop-admin의 설정만 남아 있다}
        points: 6
        etcd:
          keys:
            - {prefix: /config/, count: 3}
            - {key: /config/blog/theme, value: dark}
            - {key: /config/shop-admin/theme, value: light}
            - {key: /config/shop-admin/users, value: "12"}
      - id: deleted
        title: {en: You know how many keys match the prefix /config/shop, ko: 접두사 /config/shop에 해당하는 키가 몇 개인지 안다}
        points: 3
        answer: {id: deleted, equals: "5"}
