# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: pending-detective, number: "5.2"}
title: {en: Pending detective, ko: Pending 원인 찾기}
minutes: 30
objectives:
  - en: You can find out why a pod is not scheduled, and which of the reasons you need to fix.
    ko: Pod가 왜 노드를 배정받지 못하는지 찾고, 여러 이유 가운데 무엇을 해결해야 하는지 가려낼 수 있습니다.
  - en: You can say which pending pods another server would help.
    ko: 서버를 늘리면 어떤 Pending Pod가 해결되는지 말할 수 있습니다.
cluster:
  preset: basic
  nodes: {count: 4, cpu: "4"}
variants:
  node: {choice: [worker1, worker2, worker3]}
  # The scheduler reports the second obstacle only after the first one is gone.
  first: {choice: [value, effect]}
  second: {choice: [selector, unit, port]}
submission:
  continues: ["9911402095855797443", "16303617921650829270"]
setup:
  - patch: {kind: Node, name: worker2, patch: {metadata: {labels: {disk: sdd}}}}
  - patch:
      kind: Node
      name: worker3
      patch:
        metadata: {labels: {disk: hdd}}
        spec: {taints: [{key: maintenance, value: friday, effect: NoSchedule}]}
  - patch: {kind: Node, name: worker4, patch: {spec: {unschedulable: true}}}
  # These pods leave 2 CPUs free on each of the old workers. They are in a separate namespace, so that they do not clutter the pod
  # list.
  - apply:
      manifest:
        - {apiVersion: v1, kind: Namespace, metadata: {name: videos}}
        - apiVersion: v1
          kind: Pod
          metadata: {name: encoder-1, namespace: videos}
          spec:
            nodeName: worker1
            containers: [{name: encoder, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: encoder-2, namespace: videos}
          spec:
            nodeName: worker2
            containers: [{name: encoder, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: encoder-3, namespace: videos}
          spec:
            nodeName: worker3
            containers: [{name: encoder, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]
  - wait: 2s
  - apply: {file: pending-pods.yaml}
tasks:
  - id: server
    title: {en: Switch on the new server, ko: 새 서버 투입하기}
    hints:
      - afterFailed: open
        en: "A cordoned node gets no new pods. Which kubectl command is the opposite of cordon?"
        ko: "cordon된 노드에는 새 Pod가 배정되지 않습니다. cordon의 반대인 kubectl 명령은 무엇인가요?"
      - afterFailed: open
        en: "worker4 is new and empty, but cordoned. `labkit task --commands` shows the commands."
        ko: "worker4는 비어 있는 새 서버이지만 cordon되어 있습니다. `labkit task --commands`로 명령을 볼 수 있습니다."
      - afterFailed: search
        en: "If worker4 is uncordoned and search is still pending, ask the scheduler why: labkit explain schedule search"
        ko: "worker4를 열었는데도 search가 기다리고 있다면 스케줄러가 밝힌 이유를 보세요: labkit explain schedule search"
    checks:
      - id: open
        points: 0
        has: {of: node/worker4, fields: {spec: {unschedulable: false}}}
      - id: search
        title: {en: "No pod is waiting for a new server any longer", ko: 새 서버를 기다리는 Pod가 더는 없다}
        points: 3
        after: [open]
        runs: {of: pod/search, on: worker4, container: {resources: {requests: {cpu: "3"}}}}
  - id: taint
    title: {en: Solve the case of backup, ko: backup 사건 해결하기}
    hints:
      - afterFailed: backup
        en: "Which node would suit backup? Read the scheduler's reason for that node."
        ko: "backup에 맞는 노드는 어느 것인가요? 스케줄러가 그 노드를 뺀 이유를 읽어 보세요."
      - afterFailed: backup
        en: "Which worker has the disk that backup asks for, and what keeps pods away from it? Run `kubectl describe node worker3 | grep Taints`."
        ko: "backup이 요구하는 디스크는 어느 워커에 있나요? 무엇이 그 워커에서 Pod를 막고 있나요? `kubectl describe node worker3 | grep Taints`를 실행해 보세요."
      - afterFailed: backup
        en: "`kubectl taint --help` explains how to remove a taint."
        ko: "테인트를 제거하는 방법은 `kubectl taint --help`에 있습니다."
      - afterFailed: backup
        en: "If the taint is gone and backup is still pending, ask the scheduler why: labkit explain schedule backup"
        ko: "테인트를 지웠는데도 backup이 기다리고 있다면 스케줄러가 밝힌 이유를 보세요: labkit explain schedule backup"
    checks:
      - id: backup
        title: {en: "backup is running on the kind of node that it asks for", ko: "backup이 자신이 요구한 종류의 노드에서 실행된다"}
        points: 4
        all:
          - runs: {of: pod/backup, on: worker3, fields: {spec: {nodeSelector: {disk: hdd}}}}
          - event: {reason: Scheduled, regarding: pod/backup}
  - id: rest
    title: {en: Solve the last three cases, ko: 남은 세 건 해결하기}
    hints:
      - afterFailed: shop
        en: "Read the message for shop again. What does the pod ask for, and what do the nodes offer?"
        ko: "shop의 메시지를 다시 읽어 보세요. Pod는 무엇을 요구하고, 노드에는 무엇이 있나요?"
      - afterFailed: shop
        en: "shop asks for disk=ssd. Read the nodes' labels letter by letter."
        ko: "shop은 disk=ssd를 요구합니다. 노드의 레이블을 한 글자씩 읽어 보세요."
      - afterFailed: shop
        en: "worker2 has the SSD, but there is a typo in its label. Correct it with `kubectl label`."
        ko: "SSD는 worker2에 있는데 레이블에 오타가 있습니다. `kubectl label`로 고치세요."
      - afterFailed: orders
        en: "Is the message for orders about the nodes at all?"
        ko: "orders의 메시지는 노드에 관한 내용인가요?"
      - afterFailed: orders
        en: "The claim that orders uses is Pending, too. It needs a PersistentVolume."
        ko: "orders가 쓰는 클레임도 Pending입니다. PersistentVolume이 필요합니다."
      - afterFailed: orders
        en: "The volume must offer at least 1Gi and the access mode ReadWriteOnce, and have no storage class. `labkit task --commands` shows a suitable one."
        ko: "볼륨은 1Gi 이상이고 접근 모드가 ReadWriteOnce이며 스토리지 클래스가 없어야 합니다. `labkit task --commands`에 알맞은 예가 있습니다."
      - afterFailed: newsletter
        en: "Compare the STATUS of newsletter with that of the other pods."
        ko: "newsletter의 STATUS를 다른 Pod와 비교해 보세요."
      - afterFailed: newsletter
        en: "The scheduler has not looked for a node yet: kubectl get pod newsletter -o 'custom-columns=POD:.metadata.name,GATES:.spec.schedulingGates[*].name'"
        ko: "스케줄러가 아직 노드를 찾아보지도 않았습니다: kubectl get pod newsletter -o 'custom-columns=POD:.metadata.name,GATES:.spec.schedulingGates[*].name'"
      - afterFailed: newsletter
        en: "Remove the scheduling gate from the pod, for example with `kubectl edit`."
        ko: "`kubectl edit` 등으로 Pod에서 스케줄링 게이트를 지우세요."
    checks:
      - id: shop
        title: {en: "shop is running on the kind of node that it asks for", ko: shop이 자신이 요구한 종류의 노드에서 실행된다}
        points: 3
        all:
          - runs: {of: pod/shop, on: worker2, fields: {spec: {nodeSelector: {disk: ssd}}}}
          - has: {of: nodes -l disk=ssd, count: 1}
      - id: orders
        points: 3
        runs: {of: pod/orders, uses: pvc/orders}
      - id: newsletter
        points: 2
        runs: pod/newsletter
  - id: your-turn
    title: {en: "Your turn: the sixth case", ko: "직접 해 보기: 여섯 번째 사건"}
    setup:
      - patch:
          kind: Node
          name: ${node}
          patch:
            metadata: {labels: {team: finance}}
            spec: {unschedulable: false, taints: [{key: dedicated, value: finance, effect: NoSchedule}]}
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: finance}}
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: ledger, namespace: finance}
              spec:
                replicas: 0
                revisionHistoryLimit: 0
                strategy: {type: Recreate}
                selector: {matchLabels: {app: ledger}}
                template:
                  metadata: {labels: {app: ledger}}
                  spec:
                    nodeSelector: {team: finance}
                    containers: [{name: ledger, image: "nginx:1.27", resources: {requests: {cpu: 250m}}}]
      - only: {first: value}
        patch:
          kind: Deployment
          namespace: finance
          name: ledger
          patch: {spec: {template: {spec: {tolerations: [{key: dedicated, value: accounting, effect: NoSchedule}]}}}}
      - only: {first: effect}
        patch:
          kind: Deployment
          namespace: finance
          name: ledger
          patch: {spec: {template: {spec: {tolerations: [{key: dedicated, value: finance, effect: NoExecute}]}}}}
      - only: {second: selector}
        patch:
          kind: Deployment
          namespace: finance
          name: ledger
          patch: {spec: {template: {spec: {nodeSelector: {kubernetes.io/os: Linux}}}}}
      - only: {second: unit}
        patch:
          kind: Deployment
          namespace: finance
          name: ledger
          patch: {spec: {template: {spec: {containers: [{name: ledger, resources: {requests: {cpu: "250"}}}]}}}}
      - only: {second: port}
        patch:
          kind: Deployment
          namespace: finance
          name: ledger
          patch: {spec: {template: {spec: {containers: [{name: ledger, ports: [{containerPort: 80, hostPort: 8080}]}]}}}}
      - only: {second: port}
        apply:
          manifest:
            - apiVersion: v1
              kind: Pod
              metadata: {name: leftover-demo, namespace: finance}
              spec:
                nodeName: ${node}
                containers: [{name: demo, image: "nginx:1.27", ports: [{containerPort: 80, hostPort: 8080}]}]
      - wait: 1s
      - scale: {kind: Deployment, namespace: finance, name: ledger, replicas: 1}
      - wait: 2s
    hints:
      - en: "Which node is the team's? Of all the reasons in the scheduler's message, only the one for that node matters."
        ko: "이 팀의 노드는 어느 것인가요? 스케줄러의 메시지에 나온 이유 가운데 그 노드의 이유만 보면 됩니다."
      - en: "Compare `kubectl describe node ${node}` with the pod's spec, word by word. After each repair, read the new pod's message: it may have changed."
        ko: "`kubectl describe node ${node}`의 출력과 Pod의 spec을 한 단어씩 비교하세요. 하나를 고칠 때마다 새 Pod의 메시지를 다시 읽으세요. 내용이 달라졌을 수 있습니다."
      - en: "Use `kubectl edit deployment ledger -n finance`. The toleration must match the taint's key, value and effect. Then check the spelling of the node selector, the unit of the request, and whether another pod has the same host port."
        ko: "`kubectl edit deployment ledger -n finance`로 고치세요. 톨러레이션은 테인트와 key, value, effect가 모두 맞아야 합니다. 그다음 노드 셀렉터의 철자, 요청량의 단위, 같은 호스트 포트를 쓰는 Pod가 있는지 확인하세요."
    explanation:
      en: "The taint hid a second obstacle, because the scheduler stops at the first filter that rules a node out. A dedicated node needs three things: a taint keeps other pods off, a toleration lets yours on, and a node selector keeps yours from going elsewhere."
      ko: "스케줄러는 노드가 처음 걸린 필터에서 멈추기 때문에 두 번째 원인이 테인트에 가려져 있었습니다. 전용 노드에는 세 가지가 필요합니다. 테인트는 다른 Pod를 막고, 톨러레이션은 우리 Pod를 들여보내고, 노드 셀렉터는 우리 Pod가 다른 노드로 가지 않게 합니다."
    mayChange: [all -n finance]
    checks:
      - id: runs
        title: {en: "ledger is running on the finance team's node", ko: "ledger가 재무팀의 노드에서 실행된다"}
        points: 0
        runs: {of: deployment/ledger -n finance, on: "${node}"}
      - id: reserved
        title: {en: "The next pod of ledger will also be scheduled to that node", ko: "ledger의 다음 Pod도 그 노드에 배정된다"}
        points: 10
        after: [runs]
        of: deployment/ledger -n finance
        all:
          - when: [replacePods]
            runs: {on: "${node}"}
          # A cordon would not stop a pod that tolerates every taint.
          - when: [{kubectl: delete node -l team=finance}, replacePods]
            pods: {are: Unscheduled}
