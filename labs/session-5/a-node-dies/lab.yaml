# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: a-node-dies, number: "5.7"}
title: {en: A node dies, ko: 노드 장애 타임라인}
minutes: 30
cluster:
  preset: basic
  # This is the textbook's number. The default has been 50s since 1.32.
  controllerManager: {flags: {node-monitor-grace-period: 40s}}
  nodes: {count: 3}
variants:
  cause: {choice: [stateful, pinned, tolerant]}
  deadline: {choice: [120, 180]}
setup:
  - apply: setup/web.yaml
  - wait:
      until:
        cel: "web != null && has(web.status.readyReplicas) && web.status.readyReplicas == 3"
        objects: {web: {kind: Deployment, name: web}}
      atMost: 60s
tasks:
  - id: power-off
    checks:
      - id: not-ready
        points: 2
        sometime: task
        while: {down: node/worker2}
        condition: {of: node/worker2, type: Ready, status: Unknown, reason: NodeStatusUnknown}
      - id: not-ready-after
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
    checks:
      - id: terminating
        points: 2
        sometime: task
        of: pods -l app=web --field-selector spec.nodeName=worker2
        all:
          - pods: {are: Terminating, count: {atLeast: 1}}
          - has: {fields: {status: {conditions: [{type: DisruptionTarget, reason: DeletionByTaintManager}]}}, count: {atLeast: 1}}
      - id: evicted-after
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
    checks:
      - id: ready
        points: 0
        all:
          - up: node/worker2
          - condition: {of: node/worker2, type: Ready}
      - id: gone
        points: 2
        after: [ready]
        all:
          - event: {reason: TaintManagerEviction, messageContains: Marking}
          - pods: {of: node/worker2, are: Terminating, count: 0}
  - id: your-turn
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
        apply: setup/queue-pinned.yaml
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
    checks:
      - id: left-off
        points: 0
        throughout: task
        down: node/worker2
      - id: kept
        points: 0
        unchanged: {of: [deployments -n orders .metadata.uid, statefulsets -n orders .metadata.uid]}
      - id: recovered
        points: 5
        after: [left-off, kept]
        of: pods -l app=queue -n orders
        all:
          - pods: {of: statefulsets -n orders, on: worker2, are: Terminating, count: 0}
          - pods: {are: Ready, fields: {metadata: {ownerReferences: {$not: null}}}, count: {atLeast: 1}}
          - pods: {on: worker2, count: 0}
      - id: in-time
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
