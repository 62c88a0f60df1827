# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: time-machine, number: "2.6"}
title: {en: Time machine, ko: 타임머신}
minutes: 25
cluster:
  etcd: {members: 1}
  # The default of five minutes would not leave students enough time to read the instructions.
  apiServer: {flags: {etcd-compaction-interval: 20m}}
variants:
  damage: {choice: [deleted, replaced, added]}
  price: {integer: [41, 59]}
  closes: {integer: [19, 23]}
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
    checks:
      - id: looked
        points: 0
        # Matches the revision of a get, and the startRevision of a watch.
        trace: {order: [{from: etcdctl, text: evision=}]}
        says:
          - en: "etcdctl has not read anything with --rev yet."
            ko: "아직 etcdctl에 --rev를 붙여 읽은 것이 없습니다."
      - id: restored
        points: 5
        after: [looked]
        hide: wanted
        has: {of: configmap/prices, fields: {data: {$exactly: {coffee: "4500", tea: "4000", cake: "6000"}}}}
  - id: too-late
    checks:
      - id: compacted
        points: 2
        trace: {order: [{from: apiServer/0, kind: Compact}]}
        says:
          - en: "No component of the cluster has requested a compaction during this task."
            ko: "이 과제에서는 아직 클러스터의 어느 컴포넌트도 컴팩션을 요청하지 않았습니다."
      - id: who
        points: 3
        after: [compacted]
        answer: {form: {type: component}, equals: "'kube-apiserver'", penalty: 2}
  - id: your-turn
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
    checks:
      - id: started
        points: 0
        up: apiServer
      - id: values
        points: 5
        after: [started]
        hide: wanted
        all:
          - has: {of: configmap/menu -n cafe, fields: {data: {$exactly: {latte: "${price}00"}}}}
          - has: {of: configmap/hours -n cafe, fields: {data: {$exactly: {closes: "${closes}:30"}}}}
      - id: nothing-else
        points: 2
        after: [values]
        has: {of: configmaps -n cafe, count: 2}
