# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: preemption, number: "5.4"}
title: {en: "Three slots, four pods", ko: "자리는 셋, Pod는 넷"}
minutes: 25
objectives:
  - en: You can explain why a running pod is stopped to make room for another one.
    ko: 실행 중인 Pod가 왜 다른 Pod에게 자리를 내주고 종료되는지 설명할 수 있습니다.
  - en: You can introduce priorities without stopping anything.
    ko: 아무것도 멈추지 않고 우선순위를 도입할 수 있습니다.
cluster:
  preset: basic
  # Each node has room for one pod of this lab.
  nodes: {count: 3, cpu: "2"}
variants:
  cause: {choice: [policy, stale, equal]}
submission:
  continues: ["2941273661332198347", "6689509616163289147"]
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
        en: "`labkit task --commands` shows the commands."
        ko: "`labkit task --commands`로 명령을 볼 수 있습니다."
      - afterFailed: victims
        en: "Each line of `kubectl get events --field-selector reason=Preempted` is one preempted pod."
        ko: "`kubectl get events --field-selector reason=Preempted`의 한 줄이 종료된 Pod 하나입니다."
      - afterFailed: by
        en: "The event for payments shows which node it was on. Which pod is running there now?"
        ko: "payments의 이벤트에 어느 노드였는지 나옵니다. 지금 그 노드에서는 어느 Pod가 실행되고 있나요?"
    checks:
      - id: class
        points: 0
        sometime: task
        has: {of: priorityclass/normal, fields: {value: 1000, globalDefault: true}}
      - id: stopped
        title: {en: You started test with the default priority, ko: 기본 우선순위로 test를 시작했다}
        points: 3
        after: [class]
        all:
          - event: {reason: ScalingReplicaSet, regarding: deployment/test}
          - has:
              of: &preempted events --field-selector reason=Preempted
              fields: {involvedObject: {name: {$contains: payments-}}}
              count: {atLeast: 1}
      - id: victims
        title: {en: You counted the preempted pods, ko: 선점된 Pod의 수를 셌다}
        points: 2
        after: [stopped]
        answer:
          form: {type: number}
          equals: {cel: preempted.size(), objects: {preempted: *preempted}}
          measuredWhen: "preempted.exists(e, e.involvedObject.name.startsWith('payments-'))"
          penalty: 1
          freeTries: 1
      - id: by
        title: {en: You found out which application is on the node, ko: 그 노드에 어느 애플리케이션이 있는지 알아냈다}
        points: 3
        after: [stopped]
        answer:
          form:
            type: choice
            options: [mail, payments, search, test]
            aliases: {mail: [mail-*], payments: [payments-*], search: [search-*], test: [test-*]}
          # The event contains the UID of the preempting pod.
          oneOf:
            cel: >-
              ['test', 'mail', 'search', 'payments'].filter(app, preempted.exists(e, e.involvedObject.name.startsWith('payments-')
              && (pods.exists(p, p.metadata.name.startsWith(app + '-') && e.message.contains(p.metadata.uid))
              || scheduled.exists(s, s.involvedObject.name.startsWith(app + '-') && e.message.contains(s.involvedObject.uid)))))
            objects:
              preempted: *preempted
              pods: {kind: Pod}
              # These events identify the pods that no longer exist.
              scheduled: events --field-selector reason=Scheduled
          penalty: 2
  - id: patient
    title: {en: Let the test wait, ko: 테스트를 기다리게 하기}
    hints:
      - afterFailed: back
        en: "The three nodes have room for three pods, and test can wait. If it has preempted other pods again, look at the PREEMPTIONPOLICY column of `kubectl get priorityclasses`."
        ko: "노드 세 대에는 Pod 세 개가 들어가고, 기다려도 되는 것은 test입니다. test가 또 다른 Pod를 밀어냈나요? 그렇다면 `kubectl get priorityclasses`의 PREEMPTIONPOLICY 열을 확인하세요."
      - afterFailed: back
        en: "A Deployment with no replicas has no pods. Once the test pod is gone, the waiting application gets its node."
        ko: "레플리카가 0인 Deployment에는 Pod가 없습니다. test의 Pod가 없어지면 기다리던 애플리케이션이 그 노드에 배정됩니다."
      - afterFailed: waits
        en: "`kubectl get priorityclasses` shows the value and the preemption policy of each class. Neither can be changed later, so to correct one, delete the class and recreate it. A pod keeps the values that it was created with."
        ko: "클래스의 값과 선점 정책은 `kubectl get priorityclasses`에 나옵니다. 둘 다 나중에 바꿀 수 없으니, 고치려면 클래스를 지우고 다시 만드세요. Pod는 만들어질 때 받은 값을 계속 씁니다."
      - afterFailed: waits
        en: "If the pod is running, it was created before payments. Scale test to 0, wait until payments is running, and scale test back to 1."
        ko: "test의 Pod가 실행 중이라면 payments보다 먼저 들어간 것입니다. test를 0으로 줄이고, payments가 실행되면 다시 1로 늘리세요."
    checks:
      - id: back
        title:
          en: payments, search and mail are running again, with 2 CPUs each
          ko: payments, search, mail이 모두 CPU 2개씩으로 다시 실행된다
        points: 3
        all:
          - of: deployment/payments
            pods: &back
              are: Running
              count: {atLeast: 1}
              container: {resources: {requests: {cpu: "2"}}}
              # The pods from before the incident had priority 0.
              fields: {spec: {priority: {$atLeast: 1000}}}
          - {of: deployment/search, pods: *back}
          - {of: deployment/mail, pods: *back}
      - id: waits
        title: {en: "The test pod has a higher priority than the others, but is waiting", ko: "test의 Pod가 우선순위가 더 높은데도 기다린다"}
        points: 4
        after: [back]
        pods:
          of: deployment/test
          count: {atLeast: 1}
          fields:
            spec: {priorityClassName: patient, priority: 2000, preemptionPolicy: Never}
            status: {conditions: [{type: PodScheduled, reason: Unschedulable}]}
  - id: your-turn
    title: {en: "Your turn: the wrong pod is waiting", ko: "직접 해 보기: 엉뚱한 Pod가 기다린다"}
    setup:
      # These pods request only memory, so they do not compete with those of the earlier tasks.
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: bank}}
            - {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: bank-service}, value: 5000}
            - {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: bank-urgent}, value: 9000, preemptionPolicy: Never}
      - only: {cause: stale}
        apply:
          manifest:
            - {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: bank-batch}, value: 8000}
      - only: {cause: [policy, equal]}
        apply:
          manifest:
            - {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: bank-batch}, value: 3000}
      - only: {cause: [policy, stale]}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: statistics, namespace: bank}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: statistics}}
                template:
                  metadata: {labels: {app: statistics}}
                  spec:
                    priorityClassName: bank-batch
                    containers: &large [{name: program, image: "nginx:1.27", resources: {requests: {memory: 5Gi}}}]
      - only: {cause: equal}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: statistics, namespace: bank}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: statistics}}
                template:
                  metadata: {labels: {app: statistics}}
                  spec:
                    priorityClassName: bank-service
                    containers: *large
      - wait: 2s
      - apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: login, namespace: bank}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: login}}
                template:
                  metadata: {labels: {app: login}}
                  spec:
                    priorityClassName: bank-service
                    containers: *large
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: accounts, namespace: bank}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: accounts}}
                template:
                  metadata: {labels: {app: accounts}}
                  spec:
                    priorityClassName: bank-service
                    containers: *large
      - wait: 2s
      - only: {cause: stale}
        delete: {kind: PriorityClass, name: bank-batch}
      - only: {cause: stale}
        apply:
          manifest:
            - {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: bank-batch}, value: 3000}
      - only: {cause: policy}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: transfers, namespace: bank}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: transfers}}
                template:
                  metadata: {labels: {app: transfers}}
                  spec:
                    priorityClassName: bank-urgent
                    containers: *large
      - only: {cause: [stale, equal]}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: transfers, namespace: bank}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: transfers}}
                template:
                  metadata: {labels: {app: transfers}}
                  spec:
                    priorityClassName: bank-service
                    containers: *large
      - wait: 2s
    hints:
      - en: "Why does transfers not preempt statistics? Read the part of the scheduler's message that begins with preemption."
        ko: "transfers는 왜 statistics를 선점하지 않을까요? 스케줄러의 메시지에서 preemption으로 시작하는 부분을 읽어 보세요."
      - en: "List spec.priorityClassName, spec.priority and spec.preemptionPolicy of the four pods, and compare them with `kubectl get priorityclasses`."
        ko: "Pod 네 개의 spec.priorityClassName, spec.priority, spec.preemptionPolicy를 출력해서 `kubectl get priorityclasses`와 비교하세요."
      - en: "The three services belong in bank-service, and statistics in bank-batch. If a pod's priority differs from the value of its class, replace the pod."
        ko: "서비스 세 개에는 bank-service가, statistics에는 bank-batch가 맞습니다. Pod의 우선순위가 클래스의 값과 다르다면 Pod를 새로 만드세요."
    explanation:
      en: "A pod preempts another only if its priority is strictly higher and its policy allows it. The scheduler reads both from the pod, which got them from its class when it was created. So look at the pods, not only at the classes."
      ko: "우선순위가 상대보다 높고 정책도 허용해야 선점할 수 있습니다. 스케줄러는 두 값을 Pod에서 읽는데, 이 값은 Pod가 만들어질 때 클래스에서 복사된 것입니다. 그러니 클래스만 보지 말고 Pod를 확인하세요."
    checks:
      - id: serving
        title: {en: "login, accounts and transfers are running", ko: "login, accounts, transfers가 실행된다"}
        points: 0
        all: &serving
          - runs: deployment/login -n bank
          - runs: deployment/accounts -n bank
          - runs: deployment/transfers -n bank
      - id: same-size
        title: {en: The replicas and the requests are unchanged, ko: 레플리카 수와 요청량이 그대로이다}
        points: 0
        has:
          of: deployments -n bank
          count: {atLeast: 4}
          fields:
            spec:
              replicas: 1
              template: {spec: {containers: [{resources: {requests: {memory: 5Gi}}}]}}
      - id: yields
        title: {en: "statistics is waiting, and would give way to each of them", ko: "statistics는 기다리고 있고, 다음에도 세 서비스에 자리를 내준다"}
        points: 10
        after: [serving, same-size]
        trial:
          does:
            en: We stopped the three services, gave statistics a new pod for each node, and started the services again.
            ko: 세 서비스를 멈추고 statistics의 새 Pod를 노드 수만큼 만든 뒤, 서비스를 다시 시작했습니다.
          steps:
            - kubectl: -n bank scale deployments --all --replicas=0
            - wait: 5s
            - kubectl: -n bank scale deployment statistics --replicas=3
            - wait: 10s
            - kubectl: -n bank scale deployment login accounts transfers --replicas=1
          checks:
            - {sometime: task, runs: {of: deployment/statistics -n bank, pods: 3}}
            - all: *serving
            # A pod that never preempts could take the room that another one has made.
            - title: {en: Each service can preempt, ko: 세 서비스 모두 선점할 수 있다}
              pods: {of: "pods -n bank -l app,app!=statistics", fields: {spec: {preemptionPolicy: PreemptLowerPriority}}}
