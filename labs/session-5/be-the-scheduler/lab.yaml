# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: be-the-scheduler, number: "5.3"}
title: {en: Be the scheduler, ko: 스케줄러가 되어보기}
minutes: 15
objectives:
  - en: You can assign a pod to a node as a scheduler does, with one request.
    ko: 스케줄러가 하는 것처럼 요청 하나로 Pod를 노드에 배정할 수 있습니다.
  - en: You can say which pods kubectl cordon keeps off a node, and which it does not.
    ko: kubectl cordon이 누구를 막고 누구를 막지 못하는지 말할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 3}
submission: {allow: [create, delete, patch, scale, fault, heal, stop, start, wait, fastForward, answer]}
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
        en: "Does `kubectl get pods -o wide` show a pod on worker3? Use a Binding to put one there, and leave worker3 cordoned. If worker3 is no longer cordoned, run `kubectl cordon worker3`. If all four jobs are already bound to other nodes, run `labkit reset` to start over."
        ko: "kubectl get pods -o wide를 보세요. worker3에 Pod가 있나요? Pod는 Binding으로 worker3에 배정하고, worker3은 cordon된 채로 둡니다. worker3의 cordon을 풀었다면 kubectl cordon worker3을 실행하세요. job 네 개가 이미 모두 다른 노드에 있다면 labkit reset으로 새로 시작하세요."
      - afterFailed: on-worker3
        en: "If job-1 is already bound to another node, send the first Binding from the instructions with the name of an unbound job."
        ko: "job-1이 이미 다른 노드에 배정되었다면, 본문의 첫 번째 Binding에 아직 노드가 없는 job의 이름을 넣어 보내세요."
      - afterFailed: twice
        en: "The answer is the single word in parentheses after 'Error from server'."
        ko: "'Error from server' 뒤의 괄호 안에 있는 한 단어가 답입니다."
    checks:
      - id: on-worker3
        title: {en: "A job is running on worker3, which is cordoned", ko: "cordon된 worker3에서 job 하나가 실행된다"}
        points: 6
        eventually: 30s
        cel:
          cel: "has(node.spec.unschedulable) && node.spec.unschedulable && jobs.exists(p, p.spec.schedulerName == 'mine' && has(p.spec.nodeName) && p.spec.nodeName == 'worker3' && p.status.phase == 'Running')"
          objects:
            node: {kind: Node, name: worker3}
            jobs: {kind: Pod, labelSelector: app=job}
      - id: twice
        title: {en: You know which error a second Binding gets, ko: 두 번째 Binding이 받는 응답을 안다}
        points: 3
        after: [on-worker3]
        answer: {id: twice, oneOf: "['Conflict', '(Conflict)', '409']"}
  - id: all-pods
    title: {en: Write a scheduler, ko: 스케줄러 작성하기}
    hints:
      - afterFailed: all-run
        en: "Use `kubectl get pods -o wide` to find the jobs that have no node yet, or a node that does not exist. Each job needs a Binding to an existing node. A wrong binding cannot be corrected, so in that case run `labkit reset` to start over."
        ko: "kubectl get pods -o wide에서 노드가 없거나 없는 노드에 배정된 job을 찾으세요. job마다 실제로 있는 노드로 보내는 Binding이 하나씩 필요합니다. 잘못 배정한 job은 되돌릴 수 없으니 labkit reset으로 새로 시작하세요."
      - afterFailed: all-run
        en: "Is a job missing, or Pending even though it has a node? Then that node does not exist, or its kubelet is stopped. Run `labkit reset` to start over."
        ko: "사라진 job이나, 노드가 정해졌는데도 Pending인 job이 있나요? 없는 노드를 골랐거나 그 노드의 kubelet이 멈춰 있는 것입니다. labkit reset으로 새로 시작하세요."
    checks:
      - id: all-run
        title: {en: All four jobs are running, ko: job 네 개가 모두 실행된다}
        points: 6
        eventually: 30s
        cel:
          cel: "jobs.filter(p, p.spec.schedulerName == 'mine' && has(p.spec.nodeName) && p.status.phase == 'Running').size() == 4"
          objects: {jobs: {kind: Pod, labelSelector: app=job}}
