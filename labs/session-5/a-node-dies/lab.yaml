# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: a-node-dies, number: "5.7"}
title: {en: A node dies, ko: 노드 장애 타임라인}
minutes: 30
objectives:
  - en: You can distinguish the three timers of a node failure, and name the component that each belongs to.
    ko: 노드 장애의 세 시계를 구분하고, 각각이 어느 컴포넌트의 것인지 말할 수 있습니다.
  - en: You can explain why a pod on a dead node stays in Terminating.
    ko: 죽은 노드의 Pod가 왜 Terminating으로 남는지 설명할 수 있습니다.
cluster:
  preset: basic
  # This is the textbook's number. The default has been 50s since 1.32.
  controllerManager: {flags: {node-monitor-grace-period: 40s}}
  nodes: {count: 3}
variants:
  cause: {choice: [stateful, pinned, tolerant]}
  deadline: {choice: [120, 180]}
submission:
  continues: ["15314012408894103763", "9052048892625283954", "15603168949926367624"]
setup:
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec:
          replicas: 3
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              containers: [{name: web, image: "nginx:1.27"}]
  - wait:
      until:
        cel: "web != null && has(web.status.readyReplicas) && web.status.readyReplicas == 3"
        objects: {web: {kind: Deployment, name: web}}
      atMost: 60s
tasks:
  - id: power-off
    title: {en: Pull the plug on worker2, ko: worker2의 전원 끄기}
    hints:
      - afterFailed: not-ready
        en: "`labkit fault --help` lists the faults. Once the node is off, nothing notifies the control plane, so it needs time to notice the missing heartbeats."
        ko: "장애의 종류는 `labkit fault --help`에 나옵니다. 노드가 꺼져도 아무도 알려 주지 않으므로 컨트롤 플레인이 하트비트가 없다는 것을 알아채려면 시간이 걸립니다."
      - afterFailed: not-ready-after
        en: "Count from the last heartbeat, not from the power failure. `kubectl -n kube-node-lease get lease worker2 -o yaml` shows it as renewTime."
        ko: "전원이 꺼진 때가 아니라 마지막 하트비트부터 셉니다. kubectl -n kube-node-lease get lease worker2 -o yaml의 renewTime을 보세요."
    checks:
      - id: not-ready
        title: {en: worker2 is powered off and NotReady, ko: 전원이 꺼진 worker2가 NotReady가 된다}
        points: 2
        sometime: task
        while: {down: node/worker2}
        condition: {of: node/worker2, type: Ready, status: Unknown, reason: NodeStatusUnknown}
      - id: not-ready-after
        title: {en: Seconds from the last heartbeat until the node was NotReady, ko: 소식이 끊긴 뒤 고장으로 판단하기까지의 시간(초)}
        points: 3
        after: [not-ready]
        live: true
        answer:
          form: {type: number, unit: seconds}
          equals:
            cel: "(timestamp(node.status.conditions.filter(c, c.type == 'Ready')[0].lastTransitionTime) - timestamp(lease.spec.renewTime)).getSeconds()"
            objects:
              node: node/worker2
              lease: lease/worker2 -n kube-node-lease
          measuredWhen: "value > 0 && node.status.conditions.exists(c, c.type == 'Ready' && c.status == 'Unknown')"
          tolerance: 1
          # The tolerance covers half of the possible values.
          penalty: 2
  - id: eviction
    title: {en: Wait for the eviction, ko: 축출 기다리기}
    hints:
      - afterFailed: terminating
        en: "The pod stays for as long as it tolerates the taint. Has worker2 been off for that long without a break?"
        ko: "Pod는 테인트를 견디는 동안 그대로 남습니다. worker2가 그만큼 계속 꺼져 있었나요?"
      - afterFailed: terminating
        en: "Each pod tolerates the taint for the tolerationSeconds in its spec. Advance the clock by that much. If worker2 is Ready again, power it off once more."
        ko: "각 Pod는 spec의 tolerationSeconds만큼 테인트를 견딥니다. 그만큼 시간을 앞으로 돌리세요. worker2가 다시 Ready라면 전원을 한 번 더 끄세요."
      - afterFailed: evicted-after
        en: "The pod was marked at the lastTransitionTime of its DisruptionTarget condition. Its deletionTimestamp is 30 seconds later, at the end of its grace period."
        ko: "Pod에 삭제 표시가 붙은 시각은 DisruptionTarget 컨디션의 lastTransitionTime입니다. deletionTimestamp는 유예 시간이 끝나는 때라서 30초 늦습니다."
      - afterFailed: replaced
        en: "Three pods must be running on the other nodes. Give the new one some time: labkit clock +20s"
        ko: "다른 노드에서 Pod 세 개가 실행되어야 합니다. 새 Pod가 시작될 때까지 기다리세요: labkit clock +20s"
    checks:
      - id: terminating
        title: {en: The pod on worker2 is evicted but still exists, ko: worker2의 Pod가 축출된 채 남아 있다}
        points: 2
        sometime: task
        of: pods -l app=web --field-selector spec.nodeName=worker2
        all:
          - pods: {are: Terminating, count: {atLeast: 1}}
          - has: {fields: {status: {conditions: [{type: DisruptionTarget, reason: DeletionByTaintManager}]}}, count: {atLeast: 1}}
      - id: evicted-after
        title: {en: Seconds from the taint to the deletion, ko: 테인트부터 삭제 표시까지의 시간(초)}
        points: 3
        after: [terminating]
        live: true
        answer:
          form: {type: number, unit: seconds}
          equals:
            cel: "(timestamp(pods[0].status.conditions.filter(c, c.type == 'DisruptionTarget')[0].lastTransitionTime) - timestamp(node.spec.taints.filter(t, t.key == 'node.kubernetes.io/unreachable' && t.effect == 'NoExecute')[0].timeAdded)).getSeconds()"
            objects:
              node: node/worker2
              pods: pods -l app=web --field-selector spec.nodeName=worker2
          measuredWhen: "value > 0"
          tolerance: 2
          penalty: 2
          freeTries: 2
      - id: replaced
        points: 3
        after: [terminating]
        pods: {of: deployment/web, are: Ready, count: {atLeast: 3}}
  - id: come-back
    title: {en: Power the node back on, ko: 전원 다시 켜기}
    hints:
      - afterFailed: ready
        en: "`labkit fault --help` explains how to end a fault. The kubelet then needs a few seconds to report to the API server."
        ko: "장애를 끝내는 방법은 `labkit fault --help`에 나옵니다. 그 뒤 kubelet이 API 서버에 보고하기까지 몇 초가 걸립니다."
    checks:
      - id: ready
        points: 0
        all:
          - up: node/worker2
          - condition: {of: node/worker2, type: Ready}
      - id: gone
        title: {en: The old pod is gone and worker2 is Ready, ko: 예전 Pod가 사라지고 worker2가 Ready가 된다}
        points: 2
        after: [ready]
        all:
          - event: {reason: TaintManagerEviction, messageContains: Marking}
          - pods: {of: node/worker2, are: Terminating, count: 0}
  - id: your-turn
    title: {en: "Your turn: the node does not come back", ko: "직접 해 보기: 돌아오지 않는 노드"}
    setup:
      - patch: {kind: Node, name: worker2, patch: {spec: {unschedulable: false, taints: null}}}
      # If the student skipped the previous task, the node has only just been powered on.
      - wait: 15s
      - apply:
          manifest:
            - apiVersion: v1
              kind: Namespace
              metadata: {name: orders, annotations: {example.com/evict-within: "${deadline}s"}}
      - only: {cause: stateful}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: StatefulSet
              metadata: {name: queue, namespace: orders}
              spec:
                selector: {matchLabels: {app: queue}}
                template:
                  metadata: {labels: {app: queue}}
                  spec:
                    affinity: &prefersWorker2
                      nodeAffinity:
                        preferredDuringSchedulingIgnoredDuringExecution:
                          - {weight: 100, preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [worker2]}]}}
                    tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 5}]
                    containers: [{name: queue, image: "nginx:1.27"}]
      - only: {cause: pinned}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: queue, namespace: orders}
              spec:
                selector: {matchLabels: {app: queue}}
                template:
                  metadata: {labels: {app: queue}}
                  spec:
                    nodeSelector: {kubernetes.io/hostname: worker2}
                    tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 5}]
                    containers: [{name: queue, image: "nginx:1.27"}]
      - only: {cause: tolerant}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: queue, namespace: orders}
              spec:
                selector: {matchLabels: {app: queue}}
                template:
                  metadata: {labels: {app: queue}}
                  spec:
                    affinity: *prefersWorker2
                    tolerations: [{operator: Exists, effect: NoExecute}]
                    containers: [{name: queue, image: "nginx:1.27"}]
      - wait: 5s
      - fault: {id: burnt-out, powerOff: node/worker2}
      - wait: 60s
    hints:
      - en: "Recovery has three steps: the old pod is marked for deletion, a controller creates a new one, and the scheduler places it. Which step is missing?"
        ko: "복구는 세 단계입니다. 예전 Pod에 삭제 표시가 붙고, 컨트롤러가 새 Pod를 만들고, 스케줄러가 배정합니다. 어느 단계가 빠졌나요?"
      - en: "In `kubectl describe pods -n orders`, look at Controlled By, Node-Selectors and Tolerations. For the deadline, remember that a pod's own timer starts only after the other two."
        ko: "`kubectl describe pods -n orders`에서 Controlled By, Node-Selectors, Tolerations를 보세요. 기한을 계산할 때는 Pod의 시계가 앞의 두 시계 다음에야 돈다는 점을 떠올리세요."
      - en: "In the pod template, set tolerationSeconds for the unreachable taint to the deadline minus 45, and remove any node selector. A StatefulSet waits until its old pod is gone. You know that the machine is off, so you can delete that pod with `--force`."
        ko: "Pod 템플릿에서 unreachable 테인트의 tolerationSeconds를 기한에서 45를 뺀 값으로 정하고, 노드 셀렉터가 있으면 지우세요. StatefulSet은 예전 Pod가 없어질 때까지 기다립니다. 머신이 꺼진 것이 확실하므로 그 Pod는 `--force`로 지워도 됩니다."
    explanation:
      en: "Unless somebody intervenes, a pod is replaced only if its toleration ends, its controller creates another pod, and that pod fits another node. A StatefulSet waits even after the eviction, because two pods with one identity could corrupt data. Force the deletion only if you know that the machine is off."
      ko: "아무도 개입하지 않을 때 Pod가 대체되려면 톨러레이션이 끝나고, 컨트롤러가 새 Pod를 만들고, 그 Pod에 맞는 다른 노드가 있어야 합니다. 같은 이름의 Pod 둘이 데이터를 망가뜨릴 수 있으므로 StatefulSet은 축출 뒤에도 기다립니다. 강제 삭제는 머신이 꺼진 것이 확실할 때만 하세요."
    checks:
      - id: left-off
        title: {en: worker2 has stayed off, ko: worker2를 켜지 않았다}
        points: 0
        throughout: task
        down: node/worker2
      - id: kept
        title: {en: queue still has its controller, ko: queue의 컨트롤러가 그대로 있다}
        points: 0
        unchanged: {of: [deployments -n orders .metadata.uid, statefulsets -n orders .metadata.uid]}
      - id: recovered
        title: {en: "queue is running again, without worker2", ko: "worker2 없이 queue가 다시 실행된다"}
        points: 5
        after: [left-off, kept]
        of: pods -l app=queue -n orders
        all:
          - pods: {of: statefulsets -n orders, on: worker2, are: Terminating, count: 0}
          - pods: {are: Ready, fields: {metadata: {ownerReferences: {$not: null}}}, count: {atLeast: 1}}
          - pods: {on: worker2, count: 0}
      - id: in-time
        title: {en: "After the next failure, its pod would be evicted on time", ko: "다음 장애 때는 Pod가 제때 축출된다"}
        points: 5
        after: [recovered]
        of: &queue pods -l app=queue -n orders --field-selector spec.nodeName!=worker2
        all:
          # One trial is not the worst case: the taint follows the last heartbeat after 40 to 45 seconds.
          - &in-time
            cel: >-
              pods[0].spec.tolerations.filter(t, has(t.tolerationSeconds) && !t.?key.orValue('').endsWith('not-ready'))
              .all(t, t.tolerationSeconds + 45 <= ${deadline} && t.tolerationSeconds + 40 >= ${deadline} - 20)
            objects: {pods: *queue}
            says:
              - en: With its tolerationSeconds for the unreachable taint, the pod could be marked too early or too late.
                ko: unreachable 테인트의 tolerationSeconds가 지금 값이면 Pod에 삭제 표시가 너무 일찍 또는 너무 늦게 붙을 수 있습니다.
          - when: [replacePods, loseNode, {wait: "${deadline}s"}]
            all: [{pods: {are: Terminating, count: {atLeast: 1}}}, *in-time]
