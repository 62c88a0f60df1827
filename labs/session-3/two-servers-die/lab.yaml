# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: two-servers-die, number: "3.6"}
title: {en: Two of three API servers die, ko: API 서버 셋 중 둘이 죽는다면}
minutes: 25
cluster:
  etcd: {members: 1}
  # The lab resumes an old watch, whose changes compaction would discard after a few minutes.
  apiServer: {replicas: 3, flags: {etcd-compaction-interval: "0"}}
variants:
  cancelled: {choice: [15, 23, 34, 42, 58]}
  changed: {choice: [12, 19, 31, 38, 53]}
  change: {choice: [edited, reordered]}
tasks:
  - id: one-left
    checks:
      - id: ordered
        points: 5
        changed: {of: configmap/margherita, how: created, while: {down: apiServer, atLeast: 2}}
  - id: continue
    deletes: [configmap/margherita]
    checks:
      - id: funghi
        points: 0
        sometime: task
        has: configmap/funghi
      - id: salami
        points: 0
        changed: {of: configmap/salami, how: created, while: {down: apiServer/2}}
      - id: dark
        points: 3
        after: [funghi, salami]
        changed: {of: configmap/margherita, how: deleted, while: {down: apiServer/2}}
      - id: margherita
        points: 4
        after: [dark]
        answer:
          form:
            type: choice
            options: [ADDED, MODIFIED, DELETED]
            aliases: {ADDED: [ADD, 추가, 추가됨], MODIFIED: [MODIFY, 수정, 수정됨], DELETED: [DELETE, 삭제, 삭제됨]}
          equals: "'DELETED'"
          penalty: 2
  - id: your-turn
    setup:
      - wait: 2s
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: delivery}}}
      - kubectl: delete configmaps --all -n delivery
      - create:
          namespace: delivery
          manifest:
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: order-12}, data: {pizza: funghi}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: order-15}, data: {pizza: salami}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: order-19}, data: {pizza: salami}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: order-23}, data: {pizza: margherita}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: order-26}, data: {pizza: margherita}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: order-31}, data: {pizza: salami}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: order-34}, data: {pizza: salami}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: order-38}, data: {pizza: funghi}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: order-42}, data: {pizza: salami}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: order-47}, data: {pizza: bulgogi}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: order-53}, data: {pizza: margherita}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: order-58}, data: {pizza: margherita}}
      # The screen has seen this change.
      - patch: {kind: ConfigMap, name: order-26, namespace: delivery, patch: {data: {pizza: bulgogi}}}
      - create:
          manifest:
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: screen, namespace: delivery}
            data: {orders: order-12 order-15 order-19 order-23 order-26 order-31 order-34 order-38 order-42 order-47 order-53 order-58}
      - kubectl: create configmap order-29 -n delivery --from-literal=pizza=bulgogi
      - only: {change: edited}
        patch: {kind: ConfigMap, name: "order-${changed}", namespace: delivery, patch: {data: {pizza: bulgogi}}}
      - only: {change: reordered}
        kubectl: delete configmap order-${changed} -n delivery
      - only: {change: reordered}
        kubectl: create configmap order-${changed} -n delivery --from-literal=pizza=bulgogi
      - kubectl: delete configmap order-${cancelled} -n delivery
      - kubectl: create configmap order-44 -n delivery --from-literal=pizza=salami
      # The upgrade, after which no API server knows the changes above.
      - stop: apiServer/0
      - start: apiServer/0
      - wait: 2s
      - stop: apiServer/1
      - start: apiServer/1
      - wait: 2s
      - stop: apiServer/2
      - start: apiServer/2
      - wait: 2s
    checks:
      - id: cancelled
        points: 3
        answer:
          form: {type: object, resource: configmaps, namespace: delivery}
          equals: "'order-${cancelled}'"
          penalty: 2
          freeTries: 2
      - id: changed
        points: 5
        answer:
          form: {type: object, resource: configmaps, namespace: delivery}
          equals: "'order-${changed}'"
          penalty: 3
          freeTries: 1
