# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: time-machine, number: "2.6"}
title: {en: Time machine, ko: 타임머신}
minutes: 15
objectives:
  - en: You can read an earlier state of a key in etcd, and find out what has happened to it.
    ko: etcd에 있는 키의 예전 상태를 읽고, 그동안 무슨 일이 있었는지 알아낼 수 있습니다.
  - en: You can say what a compaction removes, what it keeps, and which component requests it.
    ko: 컴팩션이 무엇을 지우고 무엇을 남기는지, 누가 컴팩션을 요청하는지 말할 수 있습니다.
cluster:
  etcd: {members: 1}
  # The default of five minutes would not leave students enough time to read the instructions.
  apiServer: {flags: {etcd-compaction-interval: 20m}}
submission: {allow: [create, apply, replace, patch, delete, etcdctl, wait, fastForward]}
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
        en: "Create the ConfigMap from revision 12, as the instructions show. If you get AlreadyExists, first run `kubectl delete configmap prices`. If etcd says that revision 12 has been compacted, start over: labkit reset"
        ko: "본문대로 리비전 12로 ConfigMap을 만드세요. AlreadyExists가 나오면 kubectl delete configmap prices로 먼저 지우세요. 리비전 12가 컴팩션되었다고 나오면 처음부터 다시 하세요: labkit reset"
      - afterFailed: restored
        en: "The last version contains the mistake: coffee costs 45. You need the version before it. Run `kubectl delete configmap prices`, and recreate the ConfigMap from that revision."
        ko: "마지막 버전에는 커피가 45원이라는 실수가 들어 있습니다. 그 앞 버전이 필요합니다. kubectl delete configmap prices로 지우고 그 리비전으로 다시 만드세요."
      - afterFailed: restored
        en: "etcdctl get --rev=12 --print-value-only /registry/configmaps/default/prices | kubectl create -f -"
        ko: "etcdctl get --rev=12 --print-value-only /registry/configmaps/default/prices | kubectl create -f -"
    checks:
      - id: restored
        title: {en: The prices ConfigMap has the correct prices again, ko: ConfigMap prices에 올바른 가격이 다시 들어 있다}
        points: 5
        resource:
          of: {kind: ConfigMap, name: prices}
          object: {data: {coffee: "4500", tea: "4000", cake: "6000"}}
  - id: too-late
    title: {en: 45 minutes later, ko: 45분 뒤}
    hints:
      - afterFailed: compacted
        en: "Advance the clock: labkit clock +45m"
        ko: "실습의 시간을 앞으로 돌리세요: labkit clock +45m"
      - afterFailed: who
        en: "Run `labkit timeline | grep Compact`. The sender is to the left of the arrow."
        ko: "labkit timeline | grep Compact: 화살표 앞에 있는 것이 보낸 쪽입니다."
    checks:
      - id: compacted
        title: {en: The history has been compacted, ko: 이력이 컴팩션되었다}
        points: 2
        trace: {order: [{kind: Compact}]}
      - id: who
        title: {en: You know which component requested the compaction, ko: 누가 컴팩션을 요청했는지 안다}
        points: 3
        after: [compacted]
        answer: {id: who, oneOf: "['apiServer', 'apiServer/0', 'api server', 'the api server', 'kube-apiserver', 'API 서버']"}
