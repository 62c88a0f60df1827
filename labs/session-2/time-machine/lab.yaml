# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: time-machine, number: "2.6"}
title: {en: Time machine, ko: 타임머신}
minutes: 25
objectives:
  - en: You can read an earlier state of a key in etcd, and find out what has happened to it.
    ko: etcd에 있는 키의 예전 상태를 읽고, 그동안 무슨 일이 있었는지 알아낼 수 있습니다.
  - en: You can say what a compaction removes, what it keeps, and which component requests it.
    ko: 컴팩션이 무엇을 지우고 무엇을 남기는지, 누가 컴팩션을 요청하는지 말할 수 있습니다.
cluster:
  etcd: {members: 1}
  # The default of five minutes would not leave students enough time to read the instructions.
  apiServer: {flags: {etcd-compaction-interval: 20m}}
variants:
  damage: {choice: [deleted, replaced, added]}
  price: {integer: [41, 59]}
  closes: {integer: [19, 23]}
submission:
  continues: ["5790080429351754320", "6698501824929665796"]
setup:
  - create:
      manifest:
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: prices}
        data: {coffee: "4500", tea: "4000"}
  - patch: {kind: ConfigMap, name: prices, patch: {data: {cake: "6000"}}}
  - patch: {kind: ConfigMap, name: prices, patch: {data: {coffee: "45"}}}
  - delete: {kind: ConfigMap, name: prices}
tasks:
  - id: bring-back
    title: {en: Restore the prices, ko: 가격표 되살리기}
    hints:
      - afterFailed: restored
        en: "Create the ConfigMap from the last revision with correct prices. If you get AlreadyExists, delete the ConfigMap first. If etcd says that the revision has been compacted, run `labkit reset --task`."
        ko: "가격이 올바른 마지막 리비전으로 ConfigMap을 만드세요. AlreadyExists가 나오면 ConfigMap을 먼저 지우세요. 그 리비전이 컴팩션되었다고 나오면 `labkit reset --task`를 실행하세요."
      - afterFailed: restored
        en: "The watch prints each version with its ModRevision. The last version before the deletion already contains the mistake."
        ko: "watch는 버전마다 ModRevision을 출력합니다. 삭제 직전의 버전에는 이미 실수가 들어 있습니다."
    checks:
      - id: looked
        title: {en: You read an old revision in etcd, ko: etcd에서 예전 리비전을 읽었다}
        points: 0
        waivedFor: ["3320c91519bd4e55", "06e1a329b45a9cf4"]
        # Matches the revision of a get, and the startRevision of a watch.
        trace: {order: [{from: etcdctl, text: evision=}]}
        says:
          - en: "etcdctl has not read anything with --rev yet."
            ko: "아직 etcdctl에 --rev를 붙여 읽은 것이 없습니다."
      - id: restored
        title: {en: The prices ConfigMap has the correct prices again, ko: ConfigMap prices에 올바른 가격이 다시 들어 있다}
        points: 5
        after: [looked]
        has: {of: configmap/prices, fields: {data: {$exactly: {coffee: "4500", tea: "4000", cake: "6000"}}}}
  - id: too-late
    title: {en: 45 minutes later, ko: 45분 뒤}
    hints:
      - afterFailed: compacted
        en: "Nothing is compacted until enough time has passed. `labkit clock --help` shows how to advance the clock."
        ko: "시간이 충분히 지나야 컴팩션이 일어납니다. 시간을 앞으로 돌리는 방법은 `labkit clock --help`에 있습니다."
      - afterFailed: who
        en: "Run `labkit timeline | grep Compact`. The sender is to the left of the arrow."
        ko: "labkit timeline | grep Compact: 화살표 앞에 있는 것이 보낸 쪽입니다."
    checks:
      - id: compacted
        title: {en: The history was compacted automatically, ko: 이력이 자동으로 컴팩션되었다}
        points: 2
        trace: {order: [{from: apiServer/0, kind: Compact}]}
        says:
          - en: "No component of the cluster has requested a compaction during this task."
            ko: "이 과제에서는 아직 클러스터의 어느 컴포넌트도 컴팩션을 요청하지 않았습니다."
      - id: who
        title: {en: You know which component requested the compaction, ko: 누가 컴팩션을 요청했는지 안다}
        points: 3
        after: [compacted]
        answer: {form: {type: component}, equals: "'kube-apiserver'", penalty: 2}
  - id: your-turn
    title: {en: "Your turn: undo a migration", ko: "직접 해 보기: 마이그레이션 되돌리기"}
    setup:
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: cafe}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: menu, namespace: cafe}, data: {latte: "4000"}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: hours, namespace: cafe}, data: {closes: "18:00"}}
      - patch: {kind: ConfigMap, name: menu, namespace: cafe, patch: {data: {latte: "${price}00"}}}
      - patch: {kind: ConfigMap, name: hours, namespace: cafe, patch: {data: {closes: "${closes}:30"}}}
      - apply: {manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: migration}, data: {state: started}}}
      - patch: {kind: ConfigMap, name: menu, namespace: cafe, patch: {data: {latte: "6100"}}}
      - {only: {damage: [deleted, replaced]}, delete: {kind: ConfigMap, name: hours, namespace: cafe}}
      - {only: {damage: replaced}, kubectl: "-n cafe create configmap hours --from-literal=closes=17:30"}
      - {only: {damage: added}, kubectl: -n cafe create configmap discount --from-literal=percent=15}
      - patch: {kind: ConfigMap, name: menu, namespace: cafe, patch: {data: {latte: "3900"}}}
      - patch: {kind: ConfigMap, name: migration, patch: {data: {state: failed}}}
      - stop: apiServer/0
    hints:
      - afterFailed: values
        en: "All values look plausible, so you need the moment when the migration began. Revisions count the changes of the whole store, not those of one key."
        ko: "값은 모두 그럴듯해 보이므로 마이그레이션이 시작된 시점을 찾아야 합니다. 리비전은 키 하나가 아니라 저장소 전체의 변경에 매기는 번호입니다."
      - en: "`etcdctl get /registry/configmaps/default/migration -w fields` shows when the key was created, and when it was last changed. Which of the two do you need?"
        ko: "`etcdctl get /registry/configmaps/default/migration -w fields`에 키가 만들어진 리비전과 마지막으로 바뀐 리비전이 나옵니다. 어느 쪽이 필요할까요?"
      - en: "Run `etcdctl get --prefix /registry/configmaps/cafe/` with --rev set to that CreateRevision, and without it. Start the API server, and remove every difference with kubectl. If the revision has been compacted, run `labkit reset --task`."
        ko: "`etcdctl get --prefix /registry/configmaps/cafe/`를 --rev에 그 CreateRevision을 넣어 한 번, --rev 없이 한 번 실행하세요. API 서버를 시작하고 kubectl로 차이를 모두 없애세요. 리비전이 이미 컴팩션되었다면 `labkit reset --task`를 실행하세요."
    explanation:
      en: "A revision identifies one state of the whole store. The CreateRevision of one key therefore let you read all other keys as they were at that moment. The API server relies on the same property to keep the pages of a long list consistent."
      ko: "리비전 하나는 저장소 전체의 한 시점을 가리킵니다. 그래서 한 키의 CreateRevision으로 그 순간의 다른 키를 모두 읽을 수 있었습니다. API 서버가 긴 목록을 여러 페이지로 나누어도 일관된 결과를 주는 것도 같은 원리입니다."
    checks:
      - id: started
        points: 0
        up: apiServer
      - id: values
        title: {en: The ConfigMaps have the data that they had before the migration, ko: ConfigMap의 데이터가 마이그레이션 직전과 같다}
        points: 5
        after: [started]
        all:
          - has: {of: configmap/menu -n cafe, fields: {data: {$exactly: {latte: "${price}00"}}}}
          - has: {of: configmap/hours -n cafe, fields: {data: {$exactly: {closes: "${closes}:30"}}}}
      - id: nothing-else
        title: {en: The namespace has no other ConfigMaps, ko: 네임스페이스에 그 밖의 ConfigMap은 없다}
        points: 2
        after: [values]
        has: {of: configmaps -n cafe, count: 2}
