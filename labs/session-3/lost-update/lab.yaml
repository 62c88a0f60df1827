# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: lost-update, number: "3.5"}
title: {en: The lost update, ko: 갱신 손실}
minutes: 25
cluster:
  etcd: {members: 1}
  # The lab reads past changes, which compaction would discard after a few minutes.
  apiServer: {flags: {etcd-compaction-interval: "0"}}
variants:
  cause: {choice: [patch, replace]}
  lost: {integer: [400, 699]}
  refunded: {integer: [700, 899]}
setup:
  - create:
      manifest:
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: seats}
        data: {A1: free, A2: free, A3: free}
tasks:
  - id: patch
    checks:
      - id: sold-twice
        points: 4
        changed:
          of: configmap/seats .data.A1
          from: {data: {A1: {$not: free}}}
          to: {data: {A1: {$oneOf: [ann, ben]}}}
  - id: replace
    checks:
      - id: refused
        points: 4
        requests: {verb: update, resource: configmaps, name: seats, code: 409}
      - id: event
        points: 3
        after: [refused]
        answer:
          form:
            type: choice
            options: [ADDED, MODIFIED, DELETED]
            aliases: {ADDED: [ADD, 추가, 추가됨], MODIFIED: [MODIFY, 수정, 수정됨], DELETED: [DELETE, 삭제, 삭제됨]}
          equals: "'MODIFIED'"
          penalty: 2
      - id: seated
        points: 4
        after: [refused]
        all:
          - has: {of: configmap/seats, fields: {data: {$oneOf: [{A2: ann, A3: ben}, {A2: ben, A3: ann}]}}}
          - cel:
              cel: >-
                writes.exists(sale, sale.value.data.A2 == seats.data.A2
                  && !writes.exists(before, before.version == sale.version - 1 && before.value.data.A2 != 'free'))
              objects: {seats: configmap/seats}
              history: {writes: /registry/configmaps/default/seats}
            says:
              - {en: The first buyer of A2 was overwritten., ko: A2를 먼저 산 사람의 이름을 덮어썼습니다.}
  - id: your-turn
    setup:
      - apply:
          manifest:
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: gala}, data: {B1: free, B2: free, B3: free, B4: free, B5: free, B6: free}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: gala-poster}, data: {text: On sale now}}
      - patch: {kind: ConfigMap, name: gala, patch: {data: {B1: t318}}}
      - patch: {kind: ConfigMap, name: gala, patch: {data: {B2: "t${refunded}"}}}
      - only: {cause: patch}
        patch: {kind: ConfigMap, name: gala, patch: {data: {B3: "t${lost}"}}}
      - patch: {kind: ConfigMap, name: gala, patch: {data: {B1: free, B5: t318}}}
      - only: {cause: patch}
        patch: {kind: ConfigMap, name: gala, patch: {data: {B3: t942}}}
      - patch: {kind: ConfigMap, name: gala, patch: {data: {B2: free}}}
      - only: {cause: replace}
        patch: {kind: ConfigMap, name: gala, patch: {data: {B1: "t${lost}"}}}
      # A copy from before the last sale, sent without its resourceVersion.
      - only: {cause: replace}
        replace:
          manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: gala}, data: {B1: free, B2: free, B3: t942, B4: free, B5: t318, B6: free}}
      - patch: {kind: ConfigMap, name: gala, patch: {data: {B2: t275}}}
      - patch: {kind: ConfigMap, name: gala, patch: {data: {B1: t106}}}
    checks:
      - id: ticket
        points: 6
        answer:
          form:
            type: text
            pattern: 't?([0-9]{3})'
            expects:
              en: The answer is a ticket, such as t012.
              ko: 답은 t012 같은 티켓 번호입니다.
          equals: "'t${lost}'"
          penalty: 3
      - id: seated
        points: 3
        after: [ticket]
        of: configmap/gala
        all:
          - has: {fields: {data: {B1: t106, B2: t275, B3: t942, B5: t318}}}
          - has: {fields: {data: {$oneOf: [{B4: "t${lost}", B6: free}, {B4: free, B6: "t${lost}"}]}}}
