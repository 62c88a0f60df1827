# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: preemption, number: "5.4"}
title: {en: "Three slots, four pods", ko: "자리는 셋, Pod는 넷"}
minutes: 25
cluster:
  preset: basic
  # Each node has room for one pod of this lab.
  nodes: {count: 3, cpu: "2"}
variants:
  cause: {choice: [policy, stale, equal]}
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
    checks:
      - id: class
        points: 0
        sometime: task
        has: {of: priorityclass/normal, fields: {value: 1000, globalDefault: true}}
      - id: stopped
        points: 3
        after: [class]
        all:
          - event: {reason: ScalingReplicaSet, regarding: deployment/test}
          - has:
              of: &preempted events --field-selector reason=Preempted
              fields: {involvedObject: {name: {$contains: payments-}}}
              count: {atLeast: 1}
      - id: victims
        points: 2
        after: [stopped]
        answer:
          form: {type: number}
          equals: {cel: preempted.size(), objects: {preempted: *preempted}}
          measuredWhen: "preempted.exists(e, e.involvedObject.name.startsWith('payments-'))"
          penalty: 1
          freeTries: 1
      - id: by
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
    checks:
      - id: back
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
        points: 4
        after: [back]
        pods:
          of: deployment/test
          count: {atLeast: 1}
          fields:
            spec: {priorityClassName: patient, priority: 2000, preemptionPolicy: Never}
            status: {conditions: [{type: PodScheduled, reason: Unschedulable}]}
  - id: your-turn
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
    checks:
      - id: serving
        points: 0
        all: &serving
          - runs: deployment/login -n bank
          - runs: deployment/accounts -n bank
          - runs: deployment/transfers -n bank
      - id: same-size
        points: 0
        has:
          of: deployments -n bank
          count: {atLeast: 4}
          fields:
            spec:
              replicas: 1
              template: {spec: {containers: [{resources: {requests: {memory: 5Gi}}}]}}
      - id: yields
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
