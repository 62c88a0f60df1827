# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: be-the-scheduler, number: "5.3"}
title: {en: Be the scheduler, ko: 스케줄러가 되어보기}
minutes: 25
objectives:
  - en: You can assign a pod to a node as a scheduler does, with one request.
    ko: 스케줄러가 하는 것처럼 요청 하나로 Pod를 노드에 배정할 수 있습니다.
  - en: You can say which pods kubectl cordon keeps off a node, and which it does not.
    ko: kubectl cordon이 누구를 막고 누구를 막지 못하는지 말할 수 있습니다.
cluster:
  preset: basic
  nodes: {count: 3}
variants:
  tainted: {choice: [worker1, worker2, worker3]}
submission:
  continues: ["9492831543938441267", "3948073754124409814"]
setup:
  - patch: {kind: Node, name: worker3, patch: {spec: {unschedulable: true}}}
  - apply:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: job-1, labels: {app: job}}
          spec: &job
            schedulerName: mine
            containers: [{name: job, image: "nginx:1.27"}]
        - {apiVersion: v1, kind: Pod, metadata: {name: job-2, labels: {app: job}}, spec: *job}
        - {apiVersion: v1, kind: Pod, metadata: {name: job-3, labels: {app: job}}, spec: *job}
        - {apiVersion: v1, kind: Pod, metadata: {name: job-4, labels: {app: job}}, spec: *job}
tasks:
  - id: one-pod
    title: {en: Assign one pod by hand, ko: Pod 하나를 직접 배정하기}
    hints:
      - afterFailed: on-worker3
        en: "Fill in the Binding from the instructions, and send it with `kubectl create -f`. A binding cannot be corrected, so if you have named another node, take that back now with `labkit undo`."
        ko: "본문의 Binding에 이름을 채워 `kubectl create -f`로 보내세요. 바인딩은 고칠 수 없으니, 다른 노드를 적었다면 지금 `labkit undo`로 되돌리세요."
      - afterFailed: on-worker3
        en: "If job-1 is already bound to worker1, send the first Binding from the instructions with the name of an unbound job."
        ko: "job-1이 이미 worker1에 배정되었다면, 본문의 첫 번째 Binding에 아직 노드가 없는 job의 이름을 넣어 보내세요."
      - afterFailed: twice
        en: "The answer is the single word in parentheses after 'Error from server'."
        ko: "'Error from server' 뒤의 괄호 안에 있는 한 단어가 답입니다."
    checks:
      - id: cordoned
        title: {en: worker3 is cordoned when it gets the pod, ko: Pod를 배정할 때 worker3이 cordon되어 있다}
        points: 0
        throughout: task
        any:
          - has: {of: node/worker3, fields: {spec: {unschedulable: true}}}
          # A pod is Pending for a moment after its binding.
          - pods: {of: pods -l app=job, on: worker3, are: Pending, count: 0}
      - id: on-worker3
        title: {en: "You tried a Binding to worker3 while it is cordoned", ko: "cordon된 worker3에 Binding을 시도했다"}
        points: 6
        after: [cordoned]
        eventually: 30s
        # Only a Binding can set the node of an existing pod.
        changed: {of: pods -l app=job, how: updated, field: spec.nodeName, to: {spec: {nodeName: worker3}}, through: api}
      - id: twice
        title: {en: You know the response to a second Binding, ko: 두 번째 Binding이 받는 응답을 안다}
        points: 3
        # Released submissions contain no refused requests, so the second Binding cannot be required.
        after: [on-worker3]
        answer:
          form:
            type: choice
            options: [AlreadyExists, BadRequest, Conflict, Forbidden, Invalid, NotFound]
            aliases:
              BadRequest: ["400*", Error from server (BadRequest)*]
              Conflict: ["409*", Error from server (Conflict)*]
              Forbidden: ["403*", Error from server (Forbidden)*]
              NotFound: ["404*", Error from server (NotFound)*]
          equals: "'Conflict'"
          penalty: 2
          freeTries: 2
  - id: all-pods
    title: {en: Write a scheduler, ko: 스케줄러 작성하기}
    hints:
      - afterFailed: all-run
        en: "Each job without a node needs a Binding of its own. `kubectl get pods -o wide` shows which ones are left. If a job is missing or on a wrong node, return to the state before its Binding with `labkit history`."
        ko: "노드가 없는 job마다 Binding이 하나씩 필요합니다. 남은 job은 `kubectl get pods -o wide`에 나옵니다. job이 사라졌거나 잘못된 노드에 있다면 `labkit history`에서 그 Binding 전의 상태로 돌아가세요."
      - afterFailed: all-run
        en: "Is a job missing, or Pending even though it has a node? Then that node does not exist, or its kubelet is stopped. A binding cannot be corrected, so go back with `labkit undo`."
        ko: "사라진 job이나, 노드가 정해졌는데도 Pending인 job이 있나요? 없는 노드를 골랐거나 그 노드의 kubelet이 멈춰 있는 것입니다. 바인딩은 고칠 수 없으니 `labkit undo`로 되돌리세요."
    checks:
      - id: all-run
        title:
          en: All four jobs are running, at least two on worker1 and none on worker2
          ko: job 네 개가 모두 실행되고, worker1에는 두 개 이상 있으며 worker2에는 없다
        points: 6
        of: pods -l app=job
        all:
          - pods: {are: Running, count: {atLeast: 4}, fields: {spec: {schedulerName: mine}}}
          - pods: {on: worker1, count: {atLeast: 2}}
          - pods: {on: worker2, count: 0}
          - has:
              of: pods -l app=job --show-managed-fields
              fields: {metadata: {managedFields: [{fieldsV1: {"f:spec": {"f:nodeName": {$not: null}}}}]}}
              count: 0
            says: [{en: "A job got its node from its manifest, not from a Binding.", ko: Binding이 아니라 매니페스트로 노드를 정한 job이 있습니다.}]
  - id: your-turn
    title: {en: "Your turn: schedule the night shift", ko: "직접 해 보기: 야간 작업 배정하기"}
    setup:
      - kubectl: uncordon worker1 worker2 worker3
      - kubectl: taint node ${tainted} dedicated=finance:NoSchedule --overwrite
      - only: {tainted: worker1}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: monitor, namespace: kube-system}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: monitor}}
                template:
                  metadata: {labels: {app: monitor}}
                  spec:
                    nodeName: worker2
                    containers: &monitor [{name: monitor, image: "nginx:1.27", resources: {requests: {cpu: 500m}}}]
      - only: {tainted: worker2}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: monitor, namespace: kube-system}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: monitor}}
                template:
                  metadata: {labels: {app: monitor}}
                  spec:
                    nodeName: worker3
                    containers: *monitor
      - only: {tainted: worker3}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: monitor, namespace: kube-system}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: monitor}}
                template:
                  metadata: {labels: {app: monitor}}
                  spec:
                    nodeName: worker1
                    containers: *monitor
      # A StatefulSet replaces a pod under the same name, so a wrong binding can be tried again.
      - apply: {file: night-shift.yaml}
      - wait: 3s
    hints:
      - en: "Plan all four pods on paper before you bind one. What would the scheduler's filters check?"
        ko: "바인딩하기 전에 Pod 네 개의 자리를 종이에 모두 정해 보세요. 스케줄러의 필터라면 무엇을 확인할까요?"
      - en: "`kubectl describe nodes` shows each node's taints and how much CPU is already requested. Compare them with the pods' tolerations and requests. If a pod is Pending again after you bound it, read `kubectl get events -n night`."
        ko: "`kubectl describe nodes`에 노드의 테인트와 이미 요청된 CPU가 나옵니다. Pod의 톨러레이션, 요청량과 비교하세요. 바인딩한 Pod가 다시 Pending이 되었다면 `kubectl get events -n night`를 읽어 보세요."
      - en: "Only invoice-0 may use ${tainted}. The other two pods with 2 CPUs fill a whole node, so render-0 must go to the node that is already partly reserved. Create the Bindings with `-n night`."
        ko: "${tainted}에는 invoice-0만 들어갈 수 있습니다. CPU 2개짜리 나머지 두 Pod가 노드 하나를 꽉 채우므로, render-0은 이미 일부가 예약된 노드로 가야 합니다. Binding은 `-n night`를 붙여 만드세요."
    explanation:
      en: "The API server does not check whether a node suits a pod. The kubelet rejects a pod that does not fit (OutOfcpu), but only schedulers enforce a NoSchedule taint. The default scheduler places one pod at a time: had it given render-0 the emptiest node, another pod would have stayed Pending."
      ko: "API 서버는 노드가 Pod에 맞는지 확인하지 않습니다. 자리가 모자라면 kubelet이 Pod를 거부하지만(OutOfcpu), NoSchedule 테인트는 스케줄러만 지킵니다. 기본 스케줄러는 Pod를 하나씩 배정하므로, render-0에 가장 빈 노드를 주었다면 다른 Pod 하나가 Pending으로 남았을 것입니다."
    mayChange: [pods -A]
    checks:
      - id: placed
        points: 0
        runs: statefulsets -n night
      - id: feasible
        title: {en: "The default scheduler's filters would accept each choice", ko: "모든 배정이 기본 스케줄러의 필터를 통과할 수 있다"}
        points: 10
        after: [placed]
        # The kubelets have checked the requests, but not the taint.
        pods:
          of: pods -n night -l app,app!=invoice
          fields: {spec: {nodeName: {$not: "${tainted}"}}}
