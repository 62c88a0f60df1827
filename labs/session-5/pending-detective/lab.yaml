# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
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
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 4, cpu: "4"}
variants:
  node: {choice: [worker1, worker2, worker3]}
  # The scheduler reports the second obstacle only after the first one is gone.
  first: {choice: [value, effect]}
  second: {choice: [selector, unit, port]}
submission:
  allow: [create, apply, replace, delete, patch, scale, request, kubectl, exec, node, fault, heal, stop, start, wait, fastForward, answer]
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
  - apply:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: search}
          spec: {containers: [{name: search, image: "nginx:1.27", resources: {requests: {cpu: "3"}}}]}
        - apiVersion: v1
          kind: Pod
          metadata: {name: backup}
          spec:
            nodeSelector: {disk: hdd}
            containers: [{name: backup, image: "nginx:1.27"}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: shop}
          spec:
            nodeSelector: {disk: ssd}
            containers: [{name: shop, image: "nginx:1.27"}]
        - apiVersion: v1
          kind: PersistentVolumeClaim
          metadata: {name: orders}
          spec: {storageClassName: "", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        - apiVersion: v1
          kind: Pod
          metadata: {name: orders}
          spec:
            containers: [{name: orders, image: "nginx:1.27", volumeMounts: [{name: data, mountPath: /data}]}]
            volumes: [{name: data, persistentVolumeClaim: {claimName: orders}}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: newsletter}
          spec:
            schedulingGates: [{name: example.com/approval}]
            containers: [{name: newsletter, image: "nginx:1.27"}]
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
      - &kept
        id: kept
        # The first task of these versions did not state the rule.
        waivedFor: ["e770d89853b5b859", "af9140b5b61a49e0"]
        title: {en: You have deleted none of the five pods, ko: Pod 다섯 개를 하나도 지우지 않았다}
        points: 0
        hint:
          en: "The pods ask for the right things. To get them back, run `labkit reset --task`."
          ko: "Pod들의 요구 사항은 정당합니다. Pod를 되돌리려면 `labkit reset --task`를 실행하세요."
        unchanged:
          of:
            - {kind: Pod, namespace: default, name: search}
            - {kind: Pod, namespace: default, name: backup}
            - {kind: Pod, namespace: default, name: shop}
            - {kind: Pod, namespace: default, name: orders}
            - {kind: Pod, namespace: default, name: newsletter}
          except: [{kind: Pod, fields: [spec, metadata.labels]}]
      - id: room
        waivedFor: ["e770d89853b5b859", "af9140b5b61a49e0"]
        title: {en: You have not made room on the old workers, ko: 기존 워커에 자리를 만들지 않았다}
        points: 0
        cel:
          cel: >-
            ['worker1', 'worker2', 'worker3'].all(node, encoders.exists(p, p.spec.?nodeName.orValue('') == node
            && !has(p.metadata.deletionTimestamp) && p.spec.containers[0].resources.?requests.?cpu.orValue('0') == '2'))
          objects: {encoders: {kind: Pod, namespace: videos}}
        says:
          - en: An encoder in the namespace videos is gone, or no longer requests 2 CPUs. Put it back, or run `labkit reset --task`.
            ko: 네임스페이스 videos의 encoder가 없어졌거나 CPU 요청량이 2가 아닙니다. 원래대로 되돌리거나 `labkit reset --task`를 실행하세요.
      - id: open
        title: {en: worker4 accepts pods, ko: worker4에 Pod를 배정할 수 있다}
        points: 0
        cel: {cel: "!node.spec.?unschedulable.orValue(false)", objects: {node: {kind: Node, name: worker4}}}
        says:
          - {when: node == null, en: There is no node worker4., ko: 노드 worker4가 없습니다.}
          - {en: worker4 is still cordoned., ko: worker4가 아직 cordon되어 있습니다.}
      - id: search
        title: {en: "No pod is waiting for a new server any longer", ko: 새 서버를 기다리는 Pod가 더는 없다}
        points: 3
        after: [kept, room, open]
        eventually: 30s
        cel:
          cel: >-
            pod != null && pod.status.phase == 'Running' && scheduled.exists(e, e.involvedObject.uid == pod.metadata.uid)
            && pod.spec.containers[0].resources.?requests.?cpu.orValue('0') == '3' && pod.spec.nodeName == 'worker4'
          objects: {pod: {kind: Pod, name: search}, scheduled: &scheduled {kind: Event, fieldSelector: reason=Scheduled}}
        says:
          - &missing
            when: pod == null
            en: The pod no longer exists. Run `labkit reset --task` for the task in which you deleted it.
            ko: Pod가 없어졌습니다. Pod를 지운 과제를 `labkit reset --task`로 다시 시작하세요.
          - &waiting
            when: "!has(pod.spec.nodeName)"
            en: "The pod ${pod.metadata.name} has no node yet."
            ko: "Pod ${pod.metadata.name}에 아직 노드가 배정되지 않았습니다."
          - &bypassed
            when: "!scheduled.exists(e, e.involvedObject.uid == pod.metadata.uid)"
            en: "The pod ${pod.metadata.name} got its node from you, not from the scheduler. Run `labkit reset --task` to try again."
            ko: "Pod ${pod.metadata.name}의 노드를 스케줄러가 아니라 직접 정했습니다. `labkit reset --task`로 다시 시작하세요."
          - when: "pod.spec.containers[0].resources.?requests.?cpu.orValue('0') != '3'"
            en: search no longer requests 3 CPUs. Run `labkit reset --task` to get the original pod back.
            ko: search의 CPU 요청량이 3이 아닙니다. `labkit reset --task`로 원래 Pod를 되돌리세요.
          - when: "pod.spec.nodeName != 'worker4'"
            en: "search is on ${pod.spec.nodeName}, because you made room there. Run `labkit reset --task` to try again."
            ko: "${pod.spec.nodeName}에 자리를 만들어서 search가 그 노드에 배정되었습니다. `labkit reset --task`로 다시 시작하세요."
          - &starting
            en: "The pod ${pod.metadata.name} has a node, but is not running."
            ko: "Pod ${pod.metadata.name}에 노드는 배정되었지만 아직 실행되지 않습니다."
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
      - *kept
      - id: backup
        title: {en: "backup is running on the kind of node that it asks for", ko: "backup이 자신이 요구한 종류의 노드에서 실행된다"}
        points: 4
        after: [kept]
        eventually: 30s
        cel:
          cel: >-
            pod != null && pod.status.phase == 'Running' && scheduled.exists(e, e.involvedObject.uid == pod.metadata.uid)
            && has(pod.spec.nodeSelector) && pod.spec.nodeName == 'worker3'
          objects: {pod: {kind: Pod, name: backup}, scheduled: *scheduled}
        says:
          - *missing
          - *waiting
          - *bypassed
          - when: "pod.spec.nodeName != 'worker3'"
            en: "backup is on ${pod.spec.nodeName}, which has another kind of disk, whatever its label says. A pod never moves, so run `labkit reset --task`."
            ko: "backup이 배정된 ${pod.spec.nodeName}에는 레이블과 상관없이 필요한 디스크가 없습니다. Pod는 옮겨 가지 않으므로 `labkit reset --task`로 다시 시작하세요."
          - {when: "!has(pod.spec.nodeSelector)", en: backup no longer asks for a kind of disk., ko: backup에 디스크 종류를 요구하는 노드 셀렉터가 없습니다.}
          - *starting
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
      - *kept
      - id: shop
        title: {en: "shop is running on the kind of node that it asks for", ko: shop이 자신이 요구한 종류의 노드에서 실행된다}
        points: 3
        after: [kept]
        eventually: 30s
        cel:
          cel: >-
            pod != null && pod.status.phase == 'Running' && scheduled.exists(e, e.involvedObject.uid == pod.metadata.uid)
            && has(pod.spec.nodeSelector) && pod.spec.nodeName == 'worker2' && ssd.map(n, n.metadata.name) == ['worker2']
          objects: {pod: {kind: Pod, name: shop}, scheduled: *scheduled, ssd: {kind: Node, labelSelector: disk=ssd}}
        says:
          - *missing
          - *waiting
          - *bypassed
          - when: "pod.spec.nodeName != 'worker2'"
            en: "shop is on ${pod.spec.nodeName}, which has another kind of disk, whatever its label says. A pod never moves, so run `labkit reset --task`."
            ko: "shop이 배정된 ${pod.spec.nodeName}에는 레이블과 상관없이 필요한 디스크가 없습니다. Pod는 옮겨 가지 않으므로 `labkit reset --task`로 다시 시작하세요."
          - {when: "!has(pod.spec.nodeSelector)", en: shop no longer asks for a kind of disk., ko: shop에 디스크 종류를 요구하는 노드 셀렉터가 없습니다.}
          - when: "ssd.map(n, n.metadata.name) != ['worker2']"
            en: "worker2 has the only SSD, so it must be the only node with the label disk=ssd. Nodes with that label: ${ssd.size()}."
            ko: "SSD는 worker2에만 있으므로 레이블 disk=ssd도 worker2에만 있어야 합니다. 이 레이블이 있는 노드는 ${ssd.size()}개입니다."
          - *starting
      - id: orders
        title: {en: "orders is running with all that it asks for", ko: orders가 요구한 것을 모두 갖추고 실행된다}
        points: 3
        after: [kept]
        eventually: 30s
        cel:
          cel: >-
            pod != null && pod.status.phase == 'Running' && scheduled.exists(e, e.involvedObject.uid == pod.metadata.uid)
            && pod.spec.volumes.exists(v, v.?persistentVolumeClaim.?claimName.orValue('') == 'orders')
          objects: {pod: {kind: Pod, name: orders}, scheduled: *scheduled}
        says:
          - *missing
          - *waiting
          - *bypassed
          - when: "pod.status.phase == 'Running'"
            en: orders is running without its claim.
            ko: orders가 클레임 없이 실행되고 있습니다.
          - *starting
      - id: newsletter
        title: {en: newsletter is running, ko: newsletter가 실행된다}
        points: 2
        after: [kept]
        eventually: 30s
        cel:
          cel: >-
            pod != null && pod.status.phase == 'Running' && scheduled.exists(e, e.involvedObject.uid == pod.metadata.uid)
            && pod.spec.containers[0].image.startsWith('nginx')
          objects: {pod: {kind: Pod, name: newsletter}, scheduled: *scheduled}
        says:
          - *missing
          - *waiting
          - *bypassed
          - when: "pod.status.phase == 'Running'"
            en: newsletter no longer runs the image nginx.
            ko: newsletter의 이미지가 nginx가 아닙니다.
          - *starting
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
    checks:
      - id: runs
        title: {en: "ledger is running on the finance team's node", ko: "ledger가 재무팀의 노드에서 실행된다"}
        # Hiding the symptom passes this check, so the last one has the points.
        points: 0
        eventually: 30s
        cel:
          cel: >-
            pods.exists(p, p.metadata.name.startsWith('ledger-') && has(p.metadata.ownerReferences)
            && p.spec.nodeName == '${node}' && !has(p.metadata.deletionTimestamp))
          objects:
            pods: {kind: Pod, namespace: finance, fieldSelector: status.phase=Running}
        says:
          - when: "pods.exists(p, p.metadata.name.startsWith('ledger-') && has(p.metadata.ownerReferences) && !has(p.metadata.deletionTimestamp))"
            en: ledger is running on a node that is not the finance team's.
            ko: ledger가 재무팀의 노드가 아닌 곳에서 실행되고 있습니다.
          - {en: The Deployment ledger has no running pod., ko: Deployment ledger에 실행 중인 Pod가 없습니다.}
      - id: nodes
        title: {en: The nodes are unchanged, ko: 노드가 그대로이다}
        points: 0
        hint:
          en: "This time, the nodes are configured correctly. Undo your change, or run `labkit reset --task`."
          ko: "이번에는 노드 설정에 문제가 없습니다. 바꾼 것을 되돌리거나 `labkit reset --task`를 실행하세요."
        unchanged: {of: [{kind: Node}]}
      - id: reserved
        title: {en: "The next pod of ledger will also be scheduled to that node", ko: "ledger의 다음 Pod도 그 노드에 배정된다"}
        points: 10
        after: [runs, nodes]
        eventually: 30s
        hint:
          en: "The rules must still hold for the next pod. The Deployment must ask for that node and be allowed on it."
          ko: "다음 Pod에도 규칙이 적용되어야 합니다. Deployment는 그 노드를 요구해야 하고, 그 노드에 들어갈 수 있어야 합니다."
        cel:
          # The template tolerates the taint, and its node selector and required affinity leave only the team's node.
          cel: >-
            ledger != null && ledger.status.?updatedReplicas.orValue(0) == ledger.status.?replicas.orValue(0)
            && [ledger.spec.template.spec].all(s, !has(s.nodeName) && s.schedulerName == 'default-scheduler' && !has(s.schedulingGates)
            && s.?tolerations.orValue([]).exists(t, t.?key.orValue('') in ['', 'dedicated'] && t.?effect.orValue('') in ['', 'NoSchedule']
              && (t.?operator.orValue('') == 'Exists' || t.?value.orValue('') == 'finance'))
            && nodes.filter(n, s.?nodeSelector.orValue({}).all(key, n.metadata.labels[?key].orValue('') == s.nodeSelector[key])
              && s.?affinity.?nodeAffinity.?requiredDuringSchedulingIgnoredDuringExecution.?nodeSelectorTerms.orValue([{}]).exists(term,
                term.?matchFields.orValue([]).all(f, (f.operator == 'In') == (n.metadata.name in f.values))
                && term.?matchExpressions.orValue([]).all(e, (e.operator in ['In', 'Exists'])
                  == (e.key in n.metadata.labels && (!has(e.values) || n.metadata.labels[e.key] in e.values)))))
              .map(n, n.metadata.name).filter(name, name.startsWith('worker')) == ['${node}'])
          objects:
            nodes: {kind: Node}
            ledger: {kind: Deployment, namespace: finance, name: ledger}
        says:
          - {when: ledger == null, en: There is no Deployment ledger., ko: Deployment ledger가 없습니다.}
          - when: has(ledger.spec.template.spec.nodeName)
            en: The pod template of ledger names a node, which bypasses the scheduler.
            ko: ledger의 Pod 템플릿에 노드 이름이 적혀 있어서 스케줄러를 거치지 않습니다.
          - when: "ledger.status.?updatedReplicas.orValue(0) != ledger.status.replicas"
            en: ledger still has a pod from an earlier template, so its rollout has not finished.
            ko: 이전 템플릿으로 만든 ledger의 Pod가 남아 있어서 롤아웃이 끝나지 않았습니다.
          - en: The next pod of ledger could stay pending, or land on another node.
            ko: ledger의 다음 Pod는 Pending으로 남거나 다른 노드에 배정될 수 있습니다.
