# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: follow-one-pod, number: "1.2"}
title: {en: "From kubectl to container: follow one pod", ko: Pod 하나를 끝까지 추적하기}
minutes: 15
objectives:
  - en: You can name the components that write a pod's record, in order, and say what each one adds.
    ko: Pod의 기록을 누가, 어떤 순서로 쓰고 각자 무엇을 보태는지 말할 수 있습니다.
  - en: You can read an object's history in etcd and relate it to the object's resourceVersion.
    ko: etcd에서 오브젝트의 이력을 읽고 resourceVersion과 연결할 수 있습니다.
cluster:
  etcd: {members: 1}
  # Compaction would discard the history that this lab needs.
  apiServer: {flags: {etcd-compaction-interval: "0"}}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2}
submission: {allow: [create, delete, fault, heal, stop, start, wait, fastForward, answer]}
tasks:
  - id: follow
    title: {en: Create a pod and follow it, ko: Pod를 만들고 따라가기}
    hints:
      - afterFailed: pod-runs
        en: "The pod must be named web and be in the default namespace: kubectl run web --image=nginx"
        ko: "Pod의 이름은 web, 네임스페이스는 default여야 합니다: kubectl run web --image=nginx"
      - afterFailed: order
        en: "Which program created the pod? Which one assigned it to a node? Which one can know that its container is running?"
        ko: "누가 Pod를 만들었나요? 누가 노드를 정했나요? 컨테이너가 실행 중인지는 누가 알 수 있나요?"
      - afterFailed: bound
        en: Read the history starting at --rev=1, and stop at the first value that has a spec.nodeName. You want the ModRevision of that write.
        ko: --rev=1부터 이력을 따라가다가 spec.nodeName이 처음 나오는 값에서 멈추세요. 그 쓰기의 ModRevision이 답입니다.
      - afterFailed: running
        en: Look for the first value whose phase is Running. The answer is the ModRevision that is printed before it.
        ko: phase가 Running인 첫 번째 값을 찾으세요. 그 앞에 나온 ModRevision이 답입니다.
      - afterFailed: puts
        en: Count the revisions of this key, from the first one up to the one in which the phase is Running.
        ko: 이 키 하나의 리비전을, 처음부터 phase가 Running인 것까지 세어 보세요.
    checks:
      - id: pod-runs
        title: {en: The web pod is running, ko: Pod web이 실행된다}
        points: 2
        eventually: 60s
        resource: {of: {kind: Pod, name: web}, object: {status: {phase: Running}}}
      - id: flow
        title: {en: "kubectl created the pod, the scheduler bound it, and a kubelet reported its status", ko: "kubectl이 만들고, 스케줄러가 바인딩하고, kubelet이 보고했다"}
        points: 3
        after: [pod-runs]
        trace:
          order:
            - {kind: POST, text: /namespaces/default/pods}
            - {from: scheduler/0, kind: POST, text: /pods/web/binding}
            - {kind: PATCH, text: /pods/web/status (kubelet)}
      - id: order
        title: {en: Order of the first writes, ko: 처음 쓴 순서}
        points: 5
        after: [pod-runs]
        answer: {id: order, equals: "['kubectl', 'scheduler', 'kubelet']"}
      - id: bound
        title: {en: Revision of the binding, ko: 바인딩된 리비전}
        points: 5
        after: [pod-runs]
        live: true
        answer:
          id: bound
          equals:
            cel: "pod.filter(write, has(write.value.spec.nodeName))[0].revision"
            history: {pod: /registry/pods/default/web}
      - id: running
        title: {en: Revision at which the pod became Running, ko: 실행된 리비전}
        points: 5
        after: [pod-runs]
        live: true
        answer:
          id: running
          equals:
            cel: "pod.filter(write, has(write.value.status.phase) && write.value.status.phase == 'Running')[0].revision"
            history: {pod: /registry/pods/default/web}
      - id: puts
        title: {en: Number of writes until the pod was Running, ko: 실행될 때까지의 쓰기 횟수}
        points: 5
        after: [pod-runs]
        live: true
        answer:
          id: puts
          equals:
            cel: "pod.filter(write, write.revision <= pod.filter(run, has(run.value.status.phase) && run.value.status.phase == 'Running')[0].revision).size()"
            history: {pod: /registry/pods/default/web}
