# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: lost-update, number: "3.5"}
title: {en: The lost update, ko: 갱신 손실}
minutes: 25
objectives:
  - en: You can say which writes the API server rejects when two people change the same object.
    ko: 두 사람이 같은 오브젝트를 바꿀 때 API 서버가 어떤 쓰기를 거부하는지 말할 수 있습니다.
  - en: You can explain why "the object has been modified" in a log is normal.
    ko: 로그에 나오는 "the object has been modified"가 왜 정상인지 설명할 수 있습니다.
  - en: You can ask for all changes since a resourceVersion.
    ko: 특정 resourceVersion 이후의 변경을 모두 받아 볼 수 있습니다.
cluster:
  etcd: {members: 1}
  # The lab reads past changes, which compaction would discard after a few minutes.
  apiServer: {flags: {etcd-compaction-interval: "0"}}
variants:
  cause: {choice: [patch, replace]}
  lost: {integer: [400, 699]}
  refunded: {integer: [700, 899]}
submission:
  continues: ["14765873955171565489", "3696337497833321376"]
setup:
  - create:
      manifest:
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: seats}
        data: {A1: free, A2: free, A3: free}
tasks:
  - id: patch
    title: {en: Sell one seat twice, ko: 한 좌석을 두 번 팔기}
    hints:
      - afterFailed: sold-twice
        en: "Ann and Ben both have to write their names into A1, one after the other."
        ko: "Ann과 Ben이 차례로 A1에 자기 이름을 써야 합니다."
      - afterFailed: sold-twice
        en: "A patch contains only the fields that change, and the seats are under `data`. `kubectl patch --help` has examples."
        ko: "patch에는 바꿀 필드만 적으며, 좌석은 `data` 아래에 있습니다. `kubectl patch --help`에 예제가 있습니다."
    checks:
      - id: sold-twice
        title: {en: Seat A1 was sold twice, ko: 좌석 A1이 두 번 팔렸다}
        points: 4
        changed:
          of: configmap/seats .data.A1
          from: {data: {A1: {$not: free}}}
          to: {data: {A1: {$oneOf: [ann, ben]}}}
  - id: replace
    title: {en: Sell each seat once, ko: 좌석마다 한 번만 팔기}
    hints:
      - afterFailed: refused
        en: "Make both copies before you send either of them back. If A2 is already sold, set it to `free` again, make two new copies, and send Ann's followed by Ben's."
        ko: "사본 두 개를 모두 만든 뒤에 하나씩 되돌려 보내야 합니다. A2가 이미 팔렸다면 `free`로 되돌리고 사본 두 개를 새로 만들어 Ann의 것, Ben의 것 순서로 보내세요."
      - afterFailed: event
        en: "Answer with the word after \"type\" in the output of the watch. The watch must start at the resourceVersion from ben.yaml. Without a version, it reports every object as new."
        ko: "watch 출력에서 \"type\" 뒤에 나온 단어를 답하세요. watch는 ben.yaml의 resourceVersion부터 시작해야 합니다. 버전이 없으면 모든 오브젝트가 새것으로 나옵니다."
      - afterFailed: seated
        en: "The person whose write was rejected reads the map again and takes A3. The other one keeps A2."
        ko: "거부당한 사람은 좌석표를 다시 읽고 A3에 이름을 씁니다. A2는 다른 한 사람의 자리입니다."
    checks:
      - id: refused
        title: {en: A write with an outdated version was rejected, ko: 오래된 버전으로 보낸 쓰기가 거부되었다}
        points: 4
        requests: {verb: update, resource: configmaps, name: seats, code: 409}
      - id: event
        title: {en: You know the type of the change that Ben missed, ko: Ben이 놓친 변경의 type을 맞혔다}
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
        title: {en: "The first buyer keeps A2, and the other one has A3", ko: A2는 먼저 산 사람의 자리이고 A3은 다른 사람의 자리다}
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
    title: {en: "Your turn: find the lost ticket", ko: "직접 해 보기: 사라진 표 찾기"}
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
    hints:
      - en: "The map shows only the present. How did Ben find out what he had missed, and which object has a version from before the first sale?"
        ko: "좌석표에는 현재 상태만 있습니다. Ben은 놓친 변경을 어떻게 알아냈나요? 첫 판매 이전의 버전을 가진 오브젝트는 무엇인가요?"
      - en: "Watch the ConfigMaps from the resourceVersion of gala-poster. `grep -o '\"B1\":\"[^}]*'` reduces each event to one line of seats."
        ko: "gala-poster의 resourceVersion부터 ConfigMap을 watch하세요. `grep -o '\"B1\":\"[^}]*'`를 쓰면 이벤트마다 좌석만 한 줄로 나옵니다."
      - en: "Two tickets disappear. One was refunded: nothing else changes in that line. The lost one disappears in a line in which a new ticket appears. Write it into a seat that is free now."
        ko: "사라지는 표는 두 장입니다. 환불된 표는 그 줄에서 다른 변화가 없습니다. 찾는 표는 새 표가 나타나는 줄에서 사라집니다. 그 표를 지금 비어 있는 좌석에 쓰세요."
    explanation:
      en: "The counter that sold t942 had not seen the sale of t${lost}, and sent no resourceVersion. Such a patch overwrites the seat that it names, and such a replacement also resets seats that the sender never touched. With the version, either would have got a 409."
      ko: "t942를 판 창구는 t${lost} 표가 팔린 것을 보지 못했고, resourceVersion도 보내지 않았습니다. 이런 patch는 지정한 좌석을 덮어쓰고, 이런 replace는 건드리지 않은 좌석까지 되돌립니다. 버전을 보냈다면 어느 쪽이든 409를 받았을 것입니다."
    checks:
      - id: ticket
        title: {en: You found the lost ticket, ko: 사라진 표를 찾았다}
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
        title: {en: "It has one seat, and everybody else keeps theirs", ko: 그 표에 좌석이 하나 있고 다른 손님의 좌석도 그대로다}
        points: 3
        after: [ticket]
        of: configmap/gala
        all:
          - has: {fields: {data: {B1: t106, B2: t275, B3: t942, B5: t318}}}
          - has: {fields: {data: {$oneOf: [{B4: "t${lost}", B6: free}, {B4: free, B6: "t${lost}"}]}}}
