# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: two-servers-die, number: "3.6"}
title: {en: Two of three API servers die, ko: API 서버 셋 중 둘이 죽는다면}
minutes: 25
objectives:
  - en: You can say how many API servers a cluster needs, and why they have no leader.
    ko: 클러스터에 API 서버가 몇 대 필요한지, 왜 API 서버에는 리더가 없는지 말할 수 있습니다.
  - en: You can resume an interrupted watch on another API server.
    ko: 끊긴 watch를 다른 API 서버에서 이어서 받을 수 있습니다.
cluster:
  etcd: {members: 1}
  # The lab resumes an old watch, whose changes compaction would discard after a few minutes.
  apiServer: {replicas: 3, flags: {etcd-compaction-interval: "0"}}
variants:
  cancelled: {choice: [15, 23, 34, 42, 58]}
  changed: {choice: [12, 19, 31, 38, 53]}
  change: {choice: [edited, reordered]}
submission:
  continues: ["10104622269539283485", "1778763163096462717"]
tasks:
  - id: one-left
    title: {en: Place an order with one API server, ko: API 서버 한 대로 주문받기}
    hints:
      - afterFailed: ordered
        en: "The order must come in while two servers are dead. If margherita is older, delete it and order it again."
        ko: "주문은 서버 두 대가 죽어 있는 동안 들어와야 합니다. margherita를 그 전에 만들었다면 지우고 다시 주문하세요."
      - afterFailed: ordered
        en: "`labkit fault --help` shows how to kill a component."
        ko: "컴포넌트를 죽이는 방법은 `labkit fault --help`에 나옵니다."
    checks:
      - id: ordered
        points: 5
        changed: {of: configmap/margherita, how: created, while: {down: apiServer, atLeast: 2}}
  - id: continue
    title: {en: Bring the screen back, ko: 화면 다시 켜기}
    hints:
      - afterFailed: funghi
        en: "The funghi is the last order that the screen sees. Place it before you kill the screen's server."
        ko: "funghi는 화면이 마지막으로 보는 주문입니다. 화면이 연결된 서버를 죽이기 전에 주문하세요."
      - afterFailed: salami
        en: "The screen is connected to `apiServer/2`, so that server must be down when you order the salami. If you ordered it earlier, delete it and order it again."
        ko: "화면은 `apiServer/2`에 연결되어 있으므로, 이 서버가 죽은 상태에서 salami를 주문해야 합니다. 그 전에 주문했다면 지우고 다시 주문하세요."
      - afterFailed: dark
        en: "Cancel the margherita while `apiServer/2` is down. If it is already gone, order it again first."
        ko: "`apiServer/2`가 죽은 상태에서 margherita를 취소하세요. 이미 없다면 먼저 다시 주문하세요."
      - afterFailed: margherita
        en: "The watch must start at the version of the funghi order. Without a version, it shows only the current orders, which do not include a cancelled one."
        ko: "funghi의 버전부터 watch해야 합니다. 버전을 주지 않으면 지금 있는 주문만 나오는데, 취소된 주문은 거기에 없습니다."
      - afterFailed: margherita
        en: "Each change has a type and a name. Which type comes before margherita?"
        ko: "변경마다 type과 name이 있습니다. margherita 앞에 있는 type은 무엇인가요?"
      - afterFailed: margherita
        en: "If you got an ERROR, this API server started after that version and does not know the earlier changes. Order the margherita once more, save its resourceVersion in the `version` file, cancel it, and watch again."
        ko: "ERROR가 나왔나요? API 서버가 그 버전 뒤에 시작해서 이전 변경을 모르는 것입니다. margherita를 한 번 더 주문해 그 resourceVersion을 `version` 파일에 저장한 다음, 취소하고 다시 watch하세요."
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
        title: {en: You know which event the kitchen receives for the margherita, ko: 주방이 받은 margherita의 변경을 맞혔다}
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
    title: {en: "Your turn: catch up after an upgrade", ko: "직접 해 보기: 업그레이드 뒤에 따라잡기"}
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
    hints:
      - en: "Try to resume the watch, and read the whole response. What can a client still ask for when the history is gone?"
        ko: "watch를 이어서 받아 보고 응답 전체를 읽으세요. 이력이 없을 때에도 클라이언트가 요청할 수 있는 것은 무엇인가요?"
      - en: "List the orders, and compare them with the screen. The resourceVersion of each order tells you whether it was last written before or after the screen's."
        ko: "주문 목록을 읽어 화면과 비교하세요. 각 주문의 resourceVersion을 보면 마지막으로 쓰인 때가 screen보다 앞인지 뒤인지 알 수 있습니다."
      - en: "Run `kubectl get configmaps -n delivery -o custom-columns=NAME:.metadata.name,VERSION:.metadata.resourceVersion`. Of the orders on the screen, one is missing, and one has a higher version than the screen."
        ko: "`kubectl get configmaps -n delivery -o custom-columns=NAME:.metadata.name,VERSION:.metadata.resourceVersion`을 실행하세요. 화면에 있는 주문 가운데 하나는 목록에 없고, 하나는 버전이 screen보다 높습니다."
    explanation:
      en: "An API server serves watches from a cache that begins when the server starts, so all three answer the screen's version with 410 Gone. A controller then lists everything and compares the list with what it knew. It learns the current state but not every step: an order that was placed and cancelled in between leaves no trace. You may compare resource versions as numbers only within one resource type."
      ko: "API 서버는 시작할 때부터 쌓은 캐시로 watch에 응답하므로, 세 대 모두 화면의 버전에 410 Gone으로 답합니다. 이럴 때 컨트롤러는 전체를 다시 읽어 알고 있던 것과 비교합니다. 현재 상태는 알게 되지만, 그사이에 들어왔다가 취소된 주문 같은 중간 단계는 알 수 없습니다. 버전의 크기는 같은 종류의 리소스끼리만 비교할 수 있습니다."
    checks:
      - id: cancelled
        title: {en: You found the order that no longer exists, ko: 없어진 주문을 찾았다}
        points: 3
        answer:
          form: {type: object, resource: configmaps, namespace: delivery}
          equals: "'order-${cancelled}'"
          penalty: 2
          freeTries: 2
      - id: changed
        title: {en: You found the order that has changed, ko: 내용이 바뀐 주문을 찾았다}
        points: 5
        answer:
          form: {type: object, resource: configmaps, namespace: delivery}
          equals: "'order-${changed}'"
          penalty: 3
          freeTries: 1
