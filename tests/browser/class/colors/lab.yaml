apiVersion: labkit.dev/v1
kind: Lab
metadata: { name: colors, number: "1.1" }
title: { en: Keys and revisions, ko: 키와 리비전 }
minutes: 5
cluster: { etcd: { members: 1 } }
variants: { unused: { integer: [1, 99] } }
tasks:
  - id: store
    title: { en: Store a key, ko: 키 저장하기 }
    checks:
      - {
          id: sky,
          title: { en: The key sky has the value blue, ko: 키 sky의 값이 blue이다 },
          points: 1,
          etcd: { keys: [{ key: sky, value: blue }] },
        }
  - id: count
    title: { en: Read the revision of the store, ko: 저장소의 리비전 읽기 }
    checks:
      - {
          id: revision,
          title: { en: You know the revision after the first write, ko: 첫 쓰기 뒤의 리비전을 안다 },
          points: 2,
          answer: { id: revision, equals: "2" },
        }
  - id: change
    title: { en: Change the key, ko: 키 바꾸기 }
    checks:
      - {
          id: night,
          title: { en: The key sky has the value black, ko: 키 sky의 값이 black이다 },
          points: 3,
          etcd: { keys: [{ key: sky, value: black }] },
        }
  - id: add
    title: { en: "Your turn: add a second key", ko: "직접 해 보기: 두 번째 키 추가하기" }
    checks:
      - {
          id: grass,
          title: { en: The key grass has the value green, ko: 키 grass의 값이 green이다 },
          points: 4,
          etcd: { keys: [{ key: grass, value: green }] },
        }
