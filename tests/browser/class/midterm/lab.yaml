apiVersion: labkit.dev/v1
kind: Lab
metadata: { name: midterm, number: "1.2" }
title: { en: Midterm, ko: 중간고사 }
minutes: 30
anyOrder: true
variants: { hours: { integer: [2, 9] } }
cluster: { etcd: { members: 1 } }
tasks:
  - id: store
    title: { en: Store three keys, ko: 키 세 개 저장하기 }
    checks:
      - { id: a, title: { en: The key a exists, ko: 키 a가 있다 }, points: 3, etcd: { keys: [{ key: a, value: "1" }] } }
      - { id: b, title: { en: The key b exists, ko: 키 b가 있다 }, points: 4, etcd: { keys: [{ key: b, value: "1" }] } }
      - {
          id: c,
          title: { en: The key c exists, ko: 키 c가 있다 },
          points: 10,
          etcd: { keys: [{ key: c, value: "1" }] },
        }
  - id: more
    title: { en: Store another key, ko: 키 하나 더 저장하기 }
    checks:
      - {
          id: z,
          title: { en: The key z exists, ko: 키 z가 있다 },
          points: 20,
          etcd: { keys: [{ key: z, value: "1" }] },
        }
