# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: pack-the-nodes, number: "8.4"}
title: {en: Pack the nodes, ko: 노드를 빈틈없이 채우기}
minutes: 60
cluster:
  etcd: {members: 1}
  # No controller creates service accounts or removes the taint of a new node.
  apiServer: {flags: {disable-admission-plugins: "ServiceAccount,TaintNodesByCondition"}}
  programs:
    packer: {role: scheduler, skeleton: packer.js}
inputs:
  # Each is more than worker2 has left, some by only one millicore or one byte.
  cpu: {choice: [750m, 601m, "1"]}
  memory: {choice: [2560Mi, 2200M, "2147483649", 2097153Ki, 3G]}
  # The pod in kube-system.
  neighbor: {choice: [agent, two-containers, small]}
  phase: {choice: [Running, Unknown, Pending]}
  rival: {choice: [none, binds-job-6]}
setup:
  - &two-nodes
    create:
      manifest:
        - apiVersion: v1
          kind: Node
          metadata: {name: worker1}
          status: &node
            capacity: {cpu: "5", memory: 10Gi, pods: "110"}
            allocatable: {cpu: "4", memory: 8Gi, pods: "110"}
            conditions: [{type: Ready, status: "True"}]
        - {apiVersion: v1, kind: Node, metadata: {name: worker2}, status: *node}
  - &used-nodes
    create:
      manifest:
        - &worker3 {apiVersion: v1, kind: Node, metadata: {name: worker3}, status: *node}
        - &worker4 {apiVersion: v1, kind: Node, metadata: {name: worker4}, status: *node}
        - apiVersion: v1
          kind: Pod
          metadata: {name: web}
          spec:
            nodeName: worker3
            terminationGracePeriodSeconds: 0
            containers: &two [{name: main, image: "nginx:1.27", resources: {requests: {cpu: "2", memory: 4Gi}}}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: shop}
          spec:
            nodeName: worker4
            terminationGracePeriodSeconds: 0
            containers: &three [{name: main, image: "nginx:1.27", resources: {requests: {cpu: "3", memory: 6Gi}}}]
  - create: {file: jobs-configmap.yaml}
tasks:
  - id: fit
    checks:
      - id: fits
        points: 3
        trial:
          program: packer
          combine: [neighbor, phase]
          does:
            en: >-
              We created and deleted the pod early, cordoned worker1, and created two pods that fit on worker2. The node tiny has only
              800m of CPU and 1Gi. Then we reduced the allocatable of worker2, which left 1100m and 2Gi for each of three more pods.
            ko: >-
              Pod early를 만들었다 지운 뒤 worker1을 cordon하고, worker2에 들어가는 Pod 두 개를 만들었습니다. 노드 tiny에는 CPU 800m과
              1Gi뿐입니다. 그다음 worker2의 allocatable을 줄여서, 이어지는 세 Pod가 올 때마다 CPU 1100m과 2Gi가 남아 있게 했습니다.
          setup:
            - *two-nodes
            - create:
                manifest:
                  - {apiVersion: v1, kind: Node, metadata: {name: tiny}, status: {<<: *node, allocatable: {cpu: 800m, memory: 1Gi, pods: "110"}}}
                  - {apiVersion: v1, kind: Pod, metadata: {name: not-yours}, spec: {containers: [{name: main, image: "nginx:1.27"}]}}
                  - apiVersion: v1
                    kind: Pod
                    metadata: {name: "${neighbor}", namespace: kube-system}
                    spec:
                      nodeName: worker2
                      containers:
                        - &half {name: main, image: "nginx:1.27", resources: {requests: {cpu: 500m, memory: 1Gi}}}
                        - {name: logs, image: "nginx:1.27", resources: {requests: {cpu: 500m, memory: 1Gi}}}
                  - apiVersion: v1
                    kind: Pod
                    metadata: {name: leaving, finalizers: [example.com/backup]}
                    spec: {nodeName: worker2, containers: [*half]}
            - patch: {kind: Pod, name: "${neighbor}", namespace: kube-system, subresource: status, patch: {status: {phase: "${phase}"}}}
            - request: {method: DELETE, path: /api/v1/namespaces/default/pods/leaving}
          steps:
            # This pod makes the program read the nodes before they change.
            - create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: early}, spec: {schedulerName: packer, containers: [*half]}}}
            - wait: 11s
            - delete: {kind: Pod, name: early, gracePeriodSeconds: 0}
            - patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: true}}}
            - wait: 1s
            - create:
                manifest:
                  - apiVersion: v1
                    kind: Pod
                    metadata: {name: no-requests, labels: {fits: "true"}}
                    spec: {schedulerName: packer, containers: [{name: main, image: "nginx:1.27"}]}
                  - apiVersion: v1
                    kind: Pod
                    metadata: {name: small, labels: {fits: "true"}}
                    spec:
                      schedulerName: packer
                      containers: [{name: main, image: "nginx:1.27", resources: {requests: {cpu: 700m, memory: 2Gi}}}]
            - wait: 30s
            - patch: {kind: Node, name: worker2, subresource: status, patch: {status: {allocatable: {cpu: 3300m, memory: 7Gi}}}}
            - wait: 1s
            # Counted in fractions of a CPU, this pod does not fit, in whichever order the requests are added up.
            - create:
                manifest:
                  apiVersion: v1
                  kind: Pod
                  metadata: {name: exact}
                  spec:
                    schedulerName: packer
                    containers: [{name: main, image: "nginx:1.27", resources: {requests: {cpu: 1100m, memory: 2Gi}, limits: {cpu: "2", memory: 4Gi}}}]
            - wait: 10s
            - delete: {kind: Pod, name: exact, gracePeriodSeconds: 0}
            - wait: 1s
            - create:
                manifest:
                  - apiVersion: v1
                    kind: Pod
                    metadata: {name: two-containers}
                    spec:
                      schedulerName: packer
                      containers: [*half, {name: proxy, image: "nginx:1.27", resources: {requests: {cpu: "${cpu}"}}}]
                  - apiVersion: v1
                    kind: Pod
                    metadata: {name: much-memory}
                    spec:
                      schedulerName: packer
                      containers: [{name: main, image: "nginx:1.27", resources: {requests: {cpu: 250m, memory: "${memory}"}}}]
          checks:
            - &only-binds
              title: {en: The scheduler deletes no pod, ko: 스케줄러가 Pod를 지우지 않는다}
              requests: {by: "system:serviceaccount:default:packer", verb: delete, resource: pods, is: 0}
            - title: {en: A cordoned node gets no pod, ko: cordon된 노드에는 Pod를 배정하지 않는다}
              pods: {of: node/worker1, count: 0}
              says:
                - objects: {pods: pods --field-selector spec.nodeName=worker1}
                  en: "worker1 is cordoned, but it got ${pods.map(p, p.metadata.name)}."
                  ko: "cordon된 worker1에 배정된 Pod가 있습니다: ${pods.map(p, p.metadata.name)}"
            - title: {en: The pods that fit have a node, ko: 자리가 있는 Pod는 노드에 배정된다}
              pods: {of: pods -l fits=true, are: Scheduled}
            - title: {en: A node needs room in both CPU and memory, ko: 노드에는 CPU와 메모리 모두 자리가 있어야 한다}
              has: {of: pod/small, fields: {spec: {nodeName: {$not: tiny}}}}
              says:
                - en: The pod small requests 2Gi of memory, but it got the node tiny, which has only 1Gi.
                  ko: 메모리를 2Gi 요청한 Pod small이 1Gi뿐인 노드 tiny에 배정되었습니다.
            - title: {en: The pod of another scheduler is left alone, ko: 다른 스케줄러의 Pod는 건드리지 않는다}
              pods: {of: pod/not-yours, are: Unscheduled}
              says:
                - en: The pod not-yours got a node, although its schedulerName is default-scheduler.
                  ko: schedulerName이 default-scheduler인 Pod not-yours가 배정되었습니다.
            - title: {en: A pod that needs too much CPU waits, ko: CPU가 모자라면 Pod는 기다린다}
              pods: {of: pod/two-containers, are: Unscheduled}
              says:
                - en: >-
                    The pod two-containers requests 500m + ${cpu} of CPU, but it got a node. worker2 had shrunk to 3300m allocatable, and
                    had given 700m to small, 500m + 500m to the pod kube-system/${neighbor} in the phase ${phase}, and 500m to a
                    pod that is being deleted.
                  ko: >-
                    CPU를 500m + ${cpu}만큼 요청한 Pod two-containers가 배정되었습니다. worker2의 allocatable은 3300m으로 줄었고, 이미 small이
                    700m, ${phase} 상태인 Pod(kube-system/${neighbor})가 500m + 500m, 삭제 중인 Pod가 500m을 차지하고 있었습니다.
            - title: {en: A pod that needs too much memory waits, ko: 메모리가 모자라면 Pod는 기다린다}
              pods: {of: pod/much-memory, are: Unscheduled}
              says:
                - en: The pod much-memory requests ${memory} of memory, and got a node, although none had more than 2Gi left.
                  ko: 2Gi보다 많이 남은 노드가 없는데도 메모리를 ${memory}만큼 요청한 Pod much-memory가 배정되었습니다.
            - title: {en: A pod that fits exactly has a node, ko: 딱 맞게 들어가는 Pod도 배정된다}
              sometime: task
              pods: {of: pod/exact, fields: {spec: {nodeName: worker2}}}
              says:
                - en: >-
                    The pod exact requests 1100m of CPU and 2Gi, which is exactly what worker2 had left, but it got no node. Its limits
                    do not count. Count in whole millicores, because fractions have rounding errors, and let a node become completely full.
                  ko: >-
                    Pod exact의 요청량(CPU 1100m, 2Gi)은 worker2에 남은 양과 똑같은데도 배정되지 않았습니다. limits는 세지 않습니다.
                    소수에는 반올림 오차가 있으니 정수인 밀리코어로 세고, 노드가 꽉 차는 것도 허용하세요.
      - id: freed
        points: 3
        after: [fits]
        trial:
          program: packer
          does:
            en: We created five jobs while both nodes were full. Then old-1 succeeded, old-2 failed, old-3 was deleted, and worker3 joined, cordoned for its first 2 seconds. In a run with a rival, that scheduler then bound job-6 to worker4 while your bindings to worker1 were refused. Last, we created the pod idle, which requests 0 CPUs and so fits on a full node.
            ko: 두 노드가 가득 찬 상태에서 job 다섯 개를 만들었습니다. 그 뒤 old-1은 성공했고, old-2는 실패했고, old-3은 삭제되었고, worker3이 cordon된 채 추가되었다가 2초 뒤에 풀렸습니다. 다른 스케줄러(rival)가 있는 실행에서는 worker1로 보낸 바인딩이 거부되는 동안 그 스케줄러가 job-6을 worker4에 배정했습니다. 마지막으로 CPU 요청량이 0이어서 가득 찬 노드에도 들어가는 Pod idle을 만들었습니다.
          setup:
            - *two-nodes
            - create:
                manifest:
                  - {apiVersion: v1, kind: Pod, metadata: {name: web}, spec: &on-worker1 {nodeName: worker1, containers: *two}}
                  - {apiVersion: v1, kind: Pod, metadata: {name: old-1}, spec: *on-worker1}
                  - {apiVersion: v1, kind: Pod, metadata: {name: old-2}, spec: &on-worker2 {nodeName: worker2, containers: *two}}
                  - {apiVersion: v1, kind: Pod, metadata: {name: old-3}, spec: *on-worker2}
          steps:
            - create:
                manifest:
                  - &job-1 {apiVersion: v1, kind: Pod, metadata: {name: job-1}, spec: &job {schedulerName: packer, containers: *two}}
                  - &job-2 {apiVersion: v1, kind: Pod, metadata: {name: job-2}, spec: *job}
                  - &job-3 {apiVersion: v1, kind: Pod, metadata: {name: job-3}, spec: *job}
                  - &job-4 {apiVersion: v1, kind: Pod, metadata: {name: job-4}, spec: *job}
                  - &job-5 {apiVersion: v1, kind: Pod, metadata: {name: job-5}, spec: *job}
            - wait: 2s
            - patch: {kind: Pod, name: old-1, subresource: status, patch: {status: {phase: Succeeded}}}
            - wait: 2s
            - patch: {kind: Pod, name: old-2, subresource: status, patch: {status: {phase: Failed}}}
            - wait: 2s
            - delete: {kind: Pod, name: old-3, gracePeriodSeconds: 0}
            - wait: 2s
            - create: {manifest: {<<: *worker3, spec: {unschedulable: true}}}
            - wait: 2s
            - patch: {kind: Node, name: worker3, patch: {spec: {unschedulable: false}}}
            # The program chooses worker1 for job-6, which ends up on worker4. Both nodes then have room for one more job.
            - {only: &rival {rival: binds-job-6}, wait: 15s}
            - {only: *rival, fault: {id: refused, api: {target: program/packer, effect: serverError, resource: pods}}}
            - {only: *rival, delete: {kind: Pod, name: web, gracePeriodSeconds: 0}}
            - {only: *rival, create: {manifest: &job-6 {apiVersion: v1, kind: Pod, metadata: {name: job-6}, spec: *job}}}
            - {only: *rival, wait: 1s}
            - {only: *rival, create: {manifest: *worker4}}
            - only: *rival
              request: {method: POST, path: /api/v1/namespaces/default/pods/job-6/binding, body: {metadata: {name: job-6}, target: {name: worker4}}}
            - {only: *rival, wait: 1s}
            - {only: *rival, heal: refused}
            - only: *rival
              create:
                manifest:
                  - {apiVersion: v1, kind: Pod, metadata: {name: job-7}, spec: *job}
                  - {apiVersion: v1, kind: Pod, metadata: {name: job-8}, spec: *job}
            - wait: 15s
            - create:
                manifest:
                  apiVersion: v1
                  kind: Pod
                  metadata: {name: idle}
                  spec: {schedulerName: packer, containers: [{name: main, image: "nginx:1.27", resources: {requests: {cpu: "0"}}}]}
          faults: [serverError]
          # From here on, each node has 4 CPUs, and each pod has one container that requests whole CPUs.
          checks:
            - *only-binds
            - &not-overcommitted
              title: {en: No node is ever overcommitted, ko: 어느 노드에도 용량을 넘겨 배정하지 않는다}
              throughout: task
              cel: >-
                pods.all(one, pods.filter(p, p.spec.nodeName == one.spec.nodeName)
                .map(p, int(p.spec.containers[0].resources.requests.cpu)).sum() <= 4)
              objects:
                pods: &bound "pods -A --field-selector spec.nodeName!=,status.phase!=Succeeded,status.phase!=Failed"
              says:
                - en: >-
                    A node with 4 CPUs was overcommitted. At that moment, these pods were bound and had not ended.
                    ${pods.map(p, p.spec.nodeName + ': ' + p.metadata.namespace + '/' + p.metadata.name + ' (CPU ' + p.spec.containers[0].resources.requests.cpu + ')').sort()}.
                  ko: >-
                    CPU가 4개인 노드에 용량을 넘겨 배정했습니다. 그 순간 배정되어 있고 아직 끝나지 않은 Pod는 다음과 같습니다.
                    ${pods.map(p, p.spec.nodeName + ': ' + p.metadata.namespace + '/' + p.metadata.name + ' (CPU ' + p.spec.containers[0].resources.requests.cpu + ')').sort()}
            - &placed
              title: {en: No pod waits while a node has room for it, ko: 자리가 있는데 기다리는 Pod가 없다}
              eventually: 30s
              cel: &no-room >-
                waiting.all(w, nodes.all(n, (pods.filter(p, p.spec.nodeName == n.metadata.name) + [w])
                .map(p, int(p.spec.containers[0].resources.requests.cpu)).sum() > 4))
              objects: &queue {nodes: nodes, pods: *bound, waiting: pods -A --field-selector spec.nodeName=}
              says:
                - en: >-
                    These pods still wait, although a node has room for them: ${waiting.filter(w, nodes.exists(n,
                    (pods.filter(p, p.spec.nodeName == n.metadata.name) + [w])
                    .map(p, int(p.spec.containers[0].resources.requests.cpu)).sum() <= 4)).map(p, p.metadata.name)}.
                  ko: >-
                    들어갈 노드가 있는데도 기다리는 Pod가 있습니다: ${waiting.filter(w, nodes.exists(n,
                    (pods.filter(p, p.spec.nodeName == n.metadata.name) + [w])
                    .map(p, int(p.spec.containers[0].resources.requests.cpu)).sum() <= 4)).map(p, p.metadata.name)}
  - id: pack
    checks:
      - id: nodes
        points: 3
        trial:
          program: packer
          does:
            en: worker3 had 2 CPUs left, and worker4 had 1. We created jobs with 1, 2, 2 and 2 CPUs.
            ko: CPU가 worker3에 2개, worker4에 1개 남아 있을 때 CPU를 1, 2, 2, 2개 요청하는 job을 만들었습니다.
          setup: [*two-nodes, *used-nodes]
          steps:
            - create:
                manifest:
                  - &small-job
                    apiVersion: v1
                    kind: Pod
                    metadata: {name: job-1}
                    spec: &small
                      schedulerName: packer
                      containers: [{name: main, image: "nginx:1.27", resources: {requests: {cpu: "1", memory: 2Gi}}}]
                  - *job-2
                  - *job-3
                  - *job-4
          checks:
            - *only-binds
            - *not-overcommitted
            - *placed
            - title: {en: At most 3 nodes have pods, ko: Pod가 있는 노드가 3개 이하이다}
              cel: pods.map(p, p.spec.nodeName).distinct().size() <= 3
              objects: {pods: *bound}
              says:
                - en: "The pods use all 4 nodes, but 3 are enough: ${pods.map(p, p.spec.nodeName + ' ' + p.metadata.name).sort()}."
                  ko: "노드 3개면 충분한데 4개를 모두 사용합니다: ${pods.map(p, p.spec.nodeName + ' ' + p.metadata.name).sort()}"
      - id: waiting
        points: 2
        trial:
          program: packer
          does:
            en: We created the pod giant, which fits on no node, and then three jobs.
            ko: 어느 노드에도 들어가지 않는 Pod giant를 만든 다음 job 세 개를 만들었습니다.
          setup: [*two-nodes]
          steps:
            - create:
                manifest:
                  apiVersion: v1
                  kind: Pod
                  metadata: {name: giant}
                  spec: &giant
                    schedulerName: packer
                    containers: [{name: main, image: "nginx:1.27", resources: {requests: {cpu: "6", memory: 6Gi}}}]
            - wait: 1s
            - create: {manifest: [*job-1, *job-2, *job-3]}
          checks:
            - *only-binds
            - *not-overcommitted
            - title: {en: The jobs do not wait for giant, ko: job이 giant를 기다리지 않는다}
              pods: {of: pods --field-selector metadata.name!=giant, are: Scheduled}
              says:
                - objects: {jobs: "pods --field-selector spec.nodeName=,metadata.name!=giant"}
                  en: "These jobs fit, but they still wait behind giant: ${jobs.map(p, p.metadata.name)}."
                  ko: "자리가 있는데도 giant 뒤에서 기다리는 job이 있습니다: ${jobs.map(p, p.metadata.name)}"
            - title: {en: No job waits for more than 3 seconds, ko: 3초 넘게 기다린 job이 없다}
              # A binding sets a pod's only condition, PodScheduled.
              cel: >-
                pods.all(p, p.status.conditions.exists(c, c.type == 'PodScheduled'
                && timestamp(c.lastTransitionTime) - timestamp(p.metadata.creationTimestamp) <= duration('3s')))
              objects: {pods: *bound}
              says: &waited
                - en: >-
                    The jobs waited too long for their nodes: ${pods.map(p, p.metadata.name + ' '
                    + string(timestamp(p.status.conditions[0].lastTransitionTime) - timestamp(p.metadata.creationTimestamp)))}.
                  ko: >-
                    job이 배정을 너무 오래 기다렸습니다: ${pods.map(p, p.metadata.name + ' '
                    + string((timestamp(p.status.conditions[0].lastTransitionTime) - timestamp(p.metadata.creationTimestamp)).getSeconds())
                    + '초 뒤에 배정')}
  - id: stale
    checks:
      - id: burst
        points: 4
        trial:
          program: packer
          does:
            en: We created five jobs with 2 CPUs each, for two empty nodes. After 2 seconds, we created another job-1 in the namespace kube-system.
            ko: 빈 노드가 두 개일 때 CPU를 2개씩 요청하는 job 다섯 개를 만들었습니다. 2초 뒤에는 네임스페이스 kube-system에도 job-1을 만들었습니다.
          setup: [*two-nodes]
          steps:
            - create: {manifest: [*job-1, *job-2, *job-3, *job-4, *job-5]}
            - wait: 2s
            - create: {manifest: {<<: *job-1, metadata: {name: job-1, namespace: kube-system}}}
          faults: [staleCache]
          checks:
            - *only-binds
            - *not-overcommitted
            - *placed
            - &quick
              title: {en: No job waits for more than 10 seconds, ko: 10초 넘게 기다린 job이 없다}
              cel: >-
                pods.all(p, p.status.conditions.exists(c, c.type == 'PodScheduled'
                && timestamp(c.lastTransitionTime) - timestamp(p.metadata.creationTimestamp) <= duration('10s')))
              objects: {pods: *bound}
              says: *waited
  - id: assume
    checks:
      - id: remembers
        points: 4
        trial:
          program: packer
          does:
            en: >-
              We created the pods backup and report with 1 CPU and 5Gi each, replaced report with a new pod of that name that fits on no
              node, and deleted both. Then we created job-1 to job-4, which fit on the two nodes exactly. Later, we deleted job-1 and
              job-2, marked job-3 as succeeded, and created new pods named job-2, job-5, job-6 and job-1.
            ko: >-
              CPU 1개와 5Gi씩을 요청하는 Pod backup과 report를 만들고, report를 이름은 같지만 어느 노드에도 들어가지 않는 새 Pod로 바꾼 뒤
              둘 다 지웠습니다. 그다음 두 노드에 꼭 맞는 job-1부터 job-4까지를 만들었습니다. 나중에 job-1과 job-2를 지우고, job-3을 성공으로
              표시하고, job-2, job-5, job-6, job-1이라는 새 Pod를 만들었습니다.
          setup: [*two-nodes]
          steps:
            - create:
                manifest:
                  - &backup
                    apiVersion: v1
                    kind: Pod
                    metadata: {name: backup, labels: {memory: 5Gi}}
                    spec: {schedulerName: packer, containers: [{name: main, image: "nginx:1.27", resources: {requests: {cpu: "1", memory: 5Gi}}}]}
                  - {<<: *backup, metadata: {name: report, labels: {memory: 5Gi}}}
            - wait: 15s
            # No pod has needed a call since, so the program still has its note about the first report.
            - &delete-report {delete: {kind: Pod, name: report, gracePeriodSeconds: 0}}
            - create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: report, labels: {fits: "false"}}, spec: *giant}}
            - wait: 7s
            - *delete-report
            - delete: {kind: Pod, name: backup, gracePeriodSeconds: 0}
            - create: {manifest: [*job-1, *job-2, *job-3, *job-4]}
            - wait: 15s
            - delete: {kind: Pod, name: job-1, gracePeriodSeconds: 0}
            - delete: {kind: Pod, name: job-2, gracePeriodSeconds: 0}
            - patch: {kind: Pod, name: job-3, subresource: status, patch: {status: {phase: Succeeded}}}
            - create: {manifest: [*job-2, *job-5, *job-6]}
            - wait: 2s
            - create: {manifest: *job-1}
          faults: [staleCache]
          checks:
            - *only-binds
            - title: {en: The scheduler lists the pods at most twice, ko: 스케줄러가 Pod 목록을 2번 이하로 요청한다}
              requests: {by: "system:serviceaccount:default:packer", verb: list, resource: pods, atMost: 2}
              says:
                - en: packer asked the API server for the list of pods more than twice. Each api.live.list is such a request.
                  ko: packer가 API 서버에 Pod 목록을 2번 넘게 요청했습니다. api.live.list를 호출할 때마다 요청이 나갑니다.
            - title: {en: A new pod does not inherit the node of an old one, ko: 새 Pod가 예전 Pod의 노드를 물려받지 않는다}
              throughout: task
              gone: pods -l fits=false --field-selector spec.nodeName!=
              says:
                - en: The second pod named report requests 6 CPUs, but it got a node. Does your program take it for the first? Only the uid tells them apart.
                  ko: 이름이 report인 두 번째 Pod는 CPU를 6개 요청했는데도 배정되었습니다. 프로그램이 첫 번째 report로 착각하지 않나요? 둘은 uid로만 구별할 수 있습니다.
            - title: {en: The memory of a pod counts as soon as it is bound, ko: 바인딩한 Pod의 메모리도 곧바로 센다}
              throughout: task
              cel: pods.map(p, p.spec.nodeName).distinct().size() == pods.size()
              objects: {pods: pods -l memory=5Gi --field-selector spec.nodeName!=}
              says:
                - en: The pods backup and report request 5Gi each, but both got the same node, which has 8Gi. Does your program count the memory of a pod that it has just bound?
                  ko: 5Gi씩 요청한 Pod backup과 report가 8Gi뿐인 노드 하나에 함께 배정되었습니다. 프로그램이 방금 바인딩한 Pod의 메모리도 세고 있나요?
            - *not-overcommitted
            - title: {en: The new pods get the room of the old ones, ko: 예전 Pod가 비운 자리를 새 Pod가 받는다}
              eventually: 30s
              cel: *no-room
              objects: *queue
              says:
                - en: >-
                    These pods still wait for 2 CPUs each: ${waiting.map(p, p.metadata.name)}. The nodes have these CPUs free:
                    ${nodes.map(n, n.metadata.name + '=' + string(4 - 2 * pods.filter(p, p.spec.nodeName == n.metadata.name).size()))}.
                    Does your program count a pod twice, still count one that is gone or has finished, or take a new pod for the old one
                    of the same name?
                  ko: >-
                    CPU 2개씩을 기다리는 Pod가 있습니다: ${waiting.map(p, p.metadata.name)}. 노드별로 남은 CPU:
                    ${nodes.map(n, n.metadata.name + '=' + string(4 - 2 * pods.filter(p, p.spec.nodeName == n.metadata.name).size()))}.
                    프로그램이 한 Pod를 두 번 세거나, 사라졌거나 끝난 Pod를 아직 세거나, 새 Pod를 같은 이름의 예전 Pod로 착각하지 않나요?
            - *quick
      - id: survives
        points: 6
        after: [remembers]
        trial:
          program: packer
          does:
            en: >-
              The cache got the changes of pods 5 seconds late. worker1 had 2 CPUs left, and worker2 had 4. We created jobs with
              1 and 3 CPUs, and 2 seconds later one with 2. Later, we created job-4 and job-5 with 1 CPU each, while the network lost
              every request to bind for 30 seconds.
            ko: >-
              Pod의 변경이 캐시에 5초 늦게 도착하게 했습니다. CPU가 worker1에 2개, worker2에 4개 남아 있을 때 CPU를 1개와 3개
              요청하는 job을 만들고, 2초 뒤에 2개 요청하는 job을 만들었습니다. 나중에 바인딩 요청이 30초 동안 유실되게 하고, 그사이에 CPU를
              1개씩 요청하는 job-4와 job-5를 만들었습니다.
          setup:
            - *two-nodes
            - create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: web}, spec: *on-worker1}}
          steps:
            - fault: {id: stale, staleCache: {target: program/packer, resource: pods, by: 5s}}
            # Once job-2 is on worker2, that node is the better fit for job-1. A retry that chooses a node again moves job-1 there.
            - create:
                manifest: [*small-job, {apiVersion: v1, kind: Pod, metadata: {name: job-2}, spec: {schedulerName: packer, containers: *three}}]
            - wait: 2s
            - create: {manifest: [*job-3]}
            - wait: 15s
            # The client gives up after a minute, so the request never arrives.
            - fault: {id: lost, api: {target: program/packer, effect: delay, resource: pods, by: 2m}}
            - create:
                manifest:
                  - {apiVersion: v1, kind: Pod, metadata: {name: job-4}, spec: *small}
                  - {apiVersion: v1, kind: Pod, metadata: {name: job-5}, spec: *small}
            - wait: 30s
            - heal: lost
            - wait: 50s
          faults: [lostReply, serverError, crash]
          checks: [*only-binds, *not-overcommitted, *placed]
