# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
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
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  # Each node has room for one pod of this lab.
  nodes: {count: 3, cpu: "2"}
variants:
  cause: {choice: [policy, stale, equal]}
submission:
  allow: [create, apply, replace, delete, patch, scale, request, kubectl, exec, node, fault, heal, stop, start, wait, fastForward, answer]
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
        title: {en: "The class normal is the default, with the value 1000", ko: 값이 1000인 클래스 normal이 기본값이다}
        points: 0
        sometime: task
        resource: {of: {kind: PriorityClass, name: normal}, object: {value: 1000, globalDefault: true}}
      - id: stopped
        title: {en: You started test with the default priority, ko: 기본 우선순위로 test를 시작했다}
        points: 3
        after: [class]
        eventually: 30s
        cel:
          cel: >-
            preempted.exists(e, e.involvedObject.name.startsWith('payments-'))
            && scheduled.exists(e, sets.exists(s, e.involvedObject.name.startsWith(s.metadata.name + '-')))
          objects:
            sets: {kind: ReplicaSet, labelSelector: app=test}
            preempted: &preempted {kind: Event, fieldSelector: reason=Preempted}
            scheduled: &scheduled {kind: Event, fieldSelector: reason=Scheduled}
        says:
          - when: "!scheduled.exists(e, sets.exists(s, e.involvedObject.name.startsWith(s.metadata.name + '-')))"
            en: No pod of the Deployment test has been given a node.
            ko: Deployment test의 Pod가 노드에 배정된 적이 없습니다.
          - en: test has a node, but the pods have not settled as expected. If this lasts, run `labkit reset --task`.
            ko: test는 배정되었지만 다른 Pod들이 아직 예상대로 바뀌지 않았습니다. 이 상태가 계속되면 `labkit reset --task`를 실행하세요.
      - id: victims
        title: {en: You counted the preempted pods, ko: 선점된 Pod의 수를 셌다}
        points: 2
        after: [stopped]
        answer:
          id: victims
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
          id: by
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
              scheduled: *scheduled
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
        title: {en: "payments, search and mail are running again", ko: "payments, search, mail이 모두 다시 실행된다"}
        points: 3
        eventually: 30s
        cel:
          # The pods from before the incident had priority 0.
          cel: >-
            ['payments', 'search', 'mail'].all(app, pods.exists(p, p.metadata.labels.app == app && has(p.metadata.ownerReferences)
            && has(p.spec.nodeName) && p.status.phase == 'Running' && p.spec.priority >= 1000))
            && (pods + deployments.map(d, d.spec.template)).all(p, p.spec.containers[0].resources.?requests.orValue({}) == {'cpu': '2'})
          objects:
            pods: {kind: Pod, labelSelector: &four "app in (payments, search, mail, test)"}
            deployments: {kind: Deployment, labelSelector: *four}
        says:
          - when: "(pods + deployments.map(d, d.spec.template)).exists(p, p.spec.containers[0].resources.?requests.orValue({}) != {'cpu': '2'})"
            en: The requests of an application have changed. Each pod must request 2 CPUs and nothing else.
            ko: 요청량이 바뀐 애플리케이션이 있습니다. 각 Pod는 CPU 2개만 요청해야 합니다.
          - when: "['payments', 'search', 'mail'].filter(app, !pods.exists(p, p.metadata.labels.app == app && p.status.phase == 'Running' && has(p.metadata.ownerReferences))).size() > 0"
            en: "These applications are not running: ${['payments', 'search', 'mail'].filter(app, !pods.exists(p, p.metadata.labels.app == app && p.status.phase == 'Running' && has(p.metadata.ownerReferences))).join(', ')}."
            ko: "실행되지 않는 애플리케이션: ${['payments', 'search', 'mail'].filter(app, !pods.exists(p, p.metadata.labels.app == app && p.status.phase == 'Running' && has(p.metadata.ownerReferences))).join(', ')}"
          - en: The pods are still those from before the default class. Do the first task with `labkit reset --task 1`.
            ko: 기본 클래스보다 먼저 만들어진 Pod가 그대로 있습니다. `labkit reset --task 1`로 첫 번째 과제부터 하세요.
      - id: waits
        title: {en: "The test pod has a higher priority than the others, but is waiting", ko: "test의 Pod가 우선순위가 더 높은데도 기다린다"}
        points: 4
        after: [back]
        eventually: 30s
        cel:
          cel: >-
            test.exists(p, p.spec.?priorityClassName.orValue('') == 'patient' && p.spec.priority == 2000 && p.spec.preemptionPolicy == 'Never'
            && p.metadata.?generateName.orValue('').startsWith('test-') && has(p.metadata.ownerReferences)
            && !has(p.spec.nodeName) && p.status.?conditions.orValue([]).exists(c, c.?reason.orValue('') == 'Unschedulable'))
          objects: {test: {kind: Pod, labelSelector: app=test}}
        says:
          - {when: "!test.exists(p, p.metadata.name.startsWith('test-') && has(p.metadata.ownerReferences))", en: The Deployment test has no pod., ko: Deployment test에 Pod가 없습니다.}
          - when: "!test.exists(p, p.spec.?priorityClassName.orValue('') == 'patient')"
            en: The test pod does not have the class patient.
            ko: test의 Pod에 클래스 patient가 지정되어 있지 않습니다.
          - when: "!test.exists(p, p.spec.priority == 2000 && p.spec.preemptionPolicy == 'Never')"
            en: "The test pod has the priority ${test[0].spec.priority} and the preemption policy ${test[0].spec.preemptionPolicy}. It needs the priority 2000, and a policy that preempts no pod."
            ko: "test의 Pod는 우선순위가 ${test[0].spec.priority}, 선점 정책이 ${test[0].spec.preemptionPolicy}입니다. 우선순위는 2000이어야 하고, 다른 Pod를 선점하지 않는 정책이어야 합니다."
          - {en: The test pod is not waiting for room on a node., ko: test의 Pod가 노드에 자리가 나기를 기다리고 있지 않습니다.}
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
        # Hiding the symptom passes this check, so the last one has the points.
        points: 0
        eventually: 30s
        cel:
          cel: >-
            ['login', 'accounts', 'transfers'].all(app, services.exists(p, p.metadata.labels.app == app
            && has(p.spec.nodeName) && p.status.phase == 'Running' && !has(p.metadata.deletionTimestamp) && has(p.metadata.ownerReferences)))
          objects:
            services: &services {kind: Pod, namespace: bank, labelSelector: "app in (login, accounts, transfers)"}
        says:
          - when: "['login', 'accounts', 'transfers'].filter(app, !services.exists(p, p.metadata.labels.app == app && p.status.phase == 'Running' && !has(p.metadata.deletionTimestamp))).size() > 0"
            en: "These services are not running: ${['login', 'accounts', 'transfers'].filter(app, !services.exists(p, p.metadata.labels.app == app && p.status.phase == 'Running' && !has(p.metadata.deletionTimestamp))).join(', ')}."
            ko: "실행되지 않는 서비스: ${['login', 'accounts', 'transfers'].filter(app, !services.exists(p, p.metadata.labels.app == app && p.status.phase == 'Running' && !has(p.metadata.deletionTimestamp))).join(', ')}"
          - {en: A service is running without its Deployment., ko: Deployment 없이 실행되는 서비스가 있습니다.}
      - id: same-size
        title: {en: The replicas and the requests are unchanged, ko: 레플리카 수와 요청량이 그대로이다}
        points: 0
        hint:
          en: "Making room by hand helps only once. Undo your change, or run `labkit reset --task`."
          ko: "손으로 자리를 비우면 이번 한 번만 해결됩니다. 바꾼 것을 되돌리거나 `labkit reset --task`를 실행하세요."
        cel:
          cel: >-
            ['login', 'accounts', 'transfers', 'statistics'].all(name, deployments.exists(d, d.metadata.name == name && d.spec.replicas == 1
            && d.spec.template.spec.containers.size() == 1 && d.spec.template.spec.containers[0].resources.?requests.orValue({}).size() == 1
            && quantity(d.spec.template.spec.containers[0].resources.?requests.?memory.orValue('0')) == quantity('5Gi')))
          objects: {deployments: {kind: Deployment, namespace: bank}}
        says:
          - when: "deployments.exists(d, d.spec.replicas != 1)"
            en: "The Deployment ${deployments.filter(d, d.spec.replicas != 1)[0].metadata.name} no longer has exactly one replica."
            ko: "Deployment ${deployments.filter(d, d.spec.replicas != 1)[0].metadata.name}의 레플리카가 하나가 아닙니다."
          - en: One of the four Deployments is gone, or no longer requests 5Gi of memory and nothing else.
            ko: Deployment 네 개 가운데 없어졌거나 요청량이 원래의 메모리 5Gi와 다른 것이 있습니다.
      - id: outranked
        title: {en: statistics has a pod that waits for room on any node, ko: statistics의 Pod가 어느 노드든 자리가 나기를 기다린다}
        points: 0
        after: [serving, same-size]
        eventually: 30s
        cel:
          cel: >-
            statistics.exists(s, !has(s.spec.nodeName) && !has(s.spec.nodeSelector)
            && !s.spec.?affinity.?nodeAffinity.?requiredDuringSchedulingIgnoredDuringExecution.hasValue()
            && s.spec.?affinity.?podAffinity.?requiredDuringSchedulingIgnoredDuringExecution.orValue([]).size() == 0)
          objects:
            statistics: &statistics {kind: Pod, namespace: bank, labelSelector: app=statistics}
        says:
          - &no-statistics {when: statistics.size() == 0, en: statistics has no pod., ko: statistics에 Pod가 없습니다.}
          - when: "statistics.exists(s, !has(s.spec.nodeName))"
            en: statistics has a node selector or a required node or pod affinity, so it may wait while another node has room.
            ko: statistics에 노드 셀렉터, 필수 노드 어피니티 또는 필수 Pod 어피니티가 있어서, 다른 노드에 자리가 있어도 기다릴 수 있습니다.
          - &not-waiting {en: statistics is not the pod that waits., ko: 기다리는 Pod가 statistics가 아닙니다.}
      - id: yields
        title: {en: "statistics is waiting, and would give way to each of them", ko: "statistics는 기다리고 있고, 다음에도 세 서비스에 자리를 내준다"}
        points: 10
        after: [outranked]
        hint:
          en: "New pods get their priority from the class that their template names. Would they get the same values as the present ones?"
          ko: "새 Pod는 템플릿에 적힌 클래스에서 우선순위를 받습니다. 새 Pod도 지금의 Pod와 같은 값을 받을까요?"
        trial:
          does:
            en: We stopped the three services, replaced the pod of statistics, and started the services again.
            ko: 세 서비스를 멈추고 statistics의 Pod를 교체한 뒤, 서비스를 다시 시작했습니다.
          steps:
            - kubectl: -n bank scale deployment login accounts transfers --replicas=0
            - kubectl: -n bank delete pods -l app=statistics
            - wait: 15s
            - kubectl: -n bank scale deployment login accounts transfers --replicas=1
          checks:
            - id: ran
              title: {en: statistics runs while there is room, ko: 자리가 남는 동안 statistics가 실행된다}
              sometime: task
              available: {of: {kind: Deployment, namespace: bank, name: statistics}, atLeast: 1}
            - id: gave-way
              title: {en: Each service can take the place of statistics, ko: 세 서비스 모두 statistics의 자리를 가져올 수 있다}
              eventually: 60s
              cel:
                cel: >-
                  services.size() >= 3 && statistics.exists(s, !has(s.spec.nodeName)
                  && services.all(p, has(p.spec.nodeName) && p.spec.priority > s.spec.priority && p.spec.preemptionPolicy != 'Never'))
                objects: {services: *services, statistics: *statistics}
              says:
                - *no-statistics
                - when: "services.size() < 3"
                  en: One of the three services has no pod.
                  ko: 세 서비스 가운데 Pod가 없는 것이 있습니다.
                - en: "The new pod of ${services.filter(p, p.spec.preemptionPolicy == 'Never')[0].metadata.labels.app} cannot preempt statistics, because its preemption policy is Never."
                  ko: "${services.filter(p, p.spec.preemptionPolicy == 'Never')[0].metadata.labels.app}의 새 Pod는 선점 정책이 Never라서 statistics를 선점할 수 없습니다."
                - en: "The new pod of ${services.filter(p, p.spec.priority <= statistics[0].spec.priority)[0].metadata.labels.app} cannot preempt statistics, because its priority is not higher than ${statistics[0].spec.priority}."
                  ko: "${services.filter(p, p.spec.priority <= statistics[0].spec.priority)[0].metadata.labels.app}의 새 Pod는 우선순위가 ${statistics[0].spec.priority}보다 높지 않아서 statistics를 선점할 수 없습니다."
                - *not-waiting
