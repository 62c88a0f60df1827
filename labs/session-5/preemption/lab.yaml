# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: preemption, number: "5.4"}
title: {en: "Three slots, four pods", ko: "자리는 셋, Pod는 넷"}
minutes: 15
objectives:
  - en: You can explain why a running pod is stopped to make room for another one.
    ko: 실행 중인 Pod가 왜 다른 Pod에게 자리를 내주고 종료되는지 설명할 수 있습니다.
  - en: You can introduce priorities without stopping anything.
    ko: 아무것도 멈추지 않고 우선순위를 도입할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  # Each node has room for one pod of this lab.
  nodes: {count: 3, cpu: "2"}
submission: {allow: [create, apply, delete, patch, scale, fault, heal, stop, start, wait, fastForward, answer]}
setup:
  # The scheduler preempts the youngest pod first. So payments, the oldest, is the last victim.
  - apply:
      manifest:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: payments, labels: {app: payments}}
          spec:
            replicas: 1
            selector: {matchLabels: {app: payments}}
            template:
              metadata: {labels: {app: payments}}
              spec: {containers: &program [{name: program, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]}
  - wait: 5s
  - apply:
      manifest:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: search, labels: {app: search}}
          spec:
            replicas: 1
            selector: {matchLabels: {app: search}}
            template:
              metadata: {labels: {app: search}}
              spec: {containers: *program}
  - wait: 5s
  - apply:
      manifest:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: mail, labels: {app: mail}}
          spec:
            replicas: 1
            selector: {matchLabels: {app: mail}}
            template:
              metadata: {labels: {app: mail}}
              spec: {containers: *program}
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: test, labels: {app: test}}
          spec:
            replicas: 0
            selector: {matchLabels: {app: test}}
            template:
              metadata: {labels: {app: test}}
              spec: {containers: *program}
  - wait:
      until:
        cel: "pods.size() == 3 && pods.all(p, p.status.phase == 'Running')"
        objects: {pods: {kind: Pod}}
      atMost: 60s
tasks:
  - id: default
    title: {en: Give every pod a priority, ko: 모든 Pod에 우선순위 주기}
    hints:
      - afterFailed: stopped
        en: "If the test pod is Pending, look at its priority. A pod gets its priority when it is created. At that point, the normal class must exist and be the global default. If the pod is older than the class, scale test to 0 and then back to 1."
        ko: "test의 Pod가 Pending이라면 우선순위를 확인하세요. 우선순위는 Pod가 만들어질 때 정해지므로, 그 전에 클래스 normal이 기본값(global default)으로 있어야 합니다. Pod가 클래스보다 먼저 만들어졌다면 test를 0으로 줄였다가 다시 1로 늘리세요."
      - afterFailed: stopped
        en: "If the class does not exist, run `kubectl create priorityclass normal --value=1000 --global-default`. Then run `kubectl scale deployment test --replicas=0`, followed by the same command with `--replicas=1`."
        ko: "클래스가 아직 없으면 `kubectl create priorityclass normal --value=1000 --global-default`를 실행하세요. 그런 다음 `kubectl scale deployment test --replicas=0`을 실행하고 `--replicas=1`로 한 번 더 실행하세요."
      - afterFailed: victims
        en: "Each line of `kubectl get events --field-selector reason=Preempted` is one preempted pod."
        ko: "`kubectl get events --field-selector reason=Preempted`의 한 줄이 종료된 Pod 하나입니다."
      - afterFailed: by
        en: "The event for payments shows which node it was on. Which pod is running there now?"
        ko: "payments의 이벤트에 어느 노드였는지 나옵니다. 지금 그 노드에서는 어느 Pod가 실행되고 있나요?"
    checks:
      - id: stopped
        title: {en: The scheduler has made room for test, ko: 스케줄러가 test가 들어갈 자리를 만들었다}
        points: 3
        eventually: 30s
        cel:
          cel: "preempted.exists(e, e.involvedObject.name.startsWith('payments-'))"
          objects: {preempted: &preempted {kind: Event, fieldSelector: reason=Preempted}}
      - id: victims
        title: {en: You counted the preempted pods, ko: 그 때문에 종료된 Pod의 수를 셌다}
        points: 2
        after: [stopped]
        answer: {id: victims, equals: {cel: preempted.size(), objects: {preempted: *preempted}}}
      - id: by
        title: {en: You found out which program took over the node, ko: 빼앗긴 자리를 누가 차지했는지 알아냈다}
        points: 3
        after: [stopped]
        answer:
          id: by
          # The event contains the UID of the preempting pod.
          oneOf:
            cel: >-
              ['test', 'mail', 'search', 'payments'].filter(app, preempted.exists(e, e.involvedObject.name.startsWith('payments-')
              && (pods.exists(p, p.metadata.name.startsWith(app + '-') && e.message.contains(p.metadata.uid))
              || scheduled.exists(s, s.involvedObject.name.startsWith(app + '-') && e.message.contains(s.involvedObject.uid)))))
              + pods.filter(p, preempted.exists(e, e.involvedObject.name.startsWith('payments-') && e.message.contains(p.metadata.uid))).map(p, p.metadata.name)
            objects:
              preempted: *preempted
              pods: {kind: Pod}
              # These events identify the pods that no longer exist.
              scheduled: {kind: Event, fieldSelector: reason=Scheduled}
  - id: patient
    title: {en: Let the test wait, ko: 테스트를 기다리게 하기}
    hints:
      - afterFailed: back
        en: "The three nodes have room for three pods, and test can wait. If it has preempted other pods again, look at the PREEMPTIONPOLICY column of `kubectl get priorityclasses`."
        ko: "노드 세 대에는 Pod 세 개가 들어가고, 기다려도 되는 것은 test입니다. test가 또 다른 Pod를 밀어냈나요? 그렇다면 `kubectl get priorityclasses`의 PREEMPTIONPOLICY 열을 확인하세요."
      - afterFailed: back
        en: "Run `kubectl scale deployment test --replicas=0`, and then `labkit clock +10s`."
        ko: "`kubectl scale deployment test --replicas=0` 다음에 `labkit clock +10s`"
      - afterFailed: waits
        en: "The test pod needs a class with a value above 1000 and with `--preemption-policy=Never`. `kubectl get priorityclasses` shows both. Neither can be changed later, so delete the class and recreate it. If the pod is running instead of waiting, scale test to 0 until the others are running."
        ko: "test의 Pod에는 값이 1000보다 크고 --preemption-policy=Never인 클래스가 필요합니다. `kubectl get priorityclasses`로 둘 다 확인할 수 있습니다. 나중에 바꿀 수는 없으니 클래스를 지우고 다시 만드세요. Pod가 기다리지 않고 실행 중이라면 다른 Pod가 모두 실행될 때까지 test를 0으로 줄여 두세요."
      - afterFailed: waits
        en: "If the pod is running, it was created before payments. Scale test to 0, wait until payments is running, and scale test back to 1."
        ko: "test의 Pod가 실행 중이라면 payments보다 먼저 들어간 것입니다. test를 0으로 줄이고, payments가 실행되면 다시 1로 늘리세요."
    checks:
      - id: back
        title: {en: "payments, search and mail are running again", ko: "payments, search, mail이 모두 다시 실행된다"}
        points: 3
        eventually: 30s
        cel:
          # The pods from before the incident had priority 0.
          cel: "['payments', 'search', 'mail'].all(app, pods.exists(p, p.metadata.labels.app == app && has(p.metadata.ownerReferences) && has(p.spec.nodeName) && p.status.phase == 'Running' && p.spec.priority >= 1000))"
          objects: {pods: &pods {kind: Pod, labelSelector: "app in (payments, search, mail, test)"}}
      - id: waits
        title: {en: "The test pod has a higher priority than the others, but is waiting", ko: "test의 Pod가 우선순위가 더 높은데도 기다린다"}
        points: 4
        after: [back]
        eventually: 30s
        cel:
          cel: "pods.exists(p, p.metadata.labels.app == 'test' && !has(p.spec.nodeName) && p.spec.preemptionPolicy == 'Never' && pods.exists(other, other.status.phase == 'Running' && other.spec.priority < p.spec.priority))"
          objects: {pods: *pods}
