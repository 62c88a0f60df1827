# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: remove-one-organ, number: "1.4"}
title: {en: Remove one component at a time, ko: 컴포넌트 하나씩 빼 보기}
minutes: 35
objectives:
  - en: You can say at which step a Deployment gets stuck when a given component is missing.
    ko: 어떤 컴포넌트가 없을 때 Deployment가 어느 화살표에서 멈추는지 말할 수 있습니다.
  - en: You can explain why nothing is lost when the component comes back.
    ko: 컴포넌트가 돌아왔을 때 왜 아무것도 잃지 않는지 설명할 수 있습니다.
cluster:
  preset: basic
  nodes: {count: 1}
variants:
  running: {integer: [1, 2]}
  withNode: {integer: [3, 4]}
  created: {integer: [5, 6]}
  replicas: {integer: [7, 9]}
submission:
  continues: ["16261460896024899370", "6136279632657762091", "8032965065133694367"]
tasks:
  - id: no-controller-manager
    title: {en: Without the controller manager, ko: 컨트롤러 매니저 없이}
    hints:
      - afterFailed: stopped
        en: "Stop the component first, and then create the Deployment. To start this experiment over, run `labkit reset --task`."
        ko: "컴포넌트를 먼저 멈춘 다음 Deployment를 만드세요. 이 실험을 다시 하려면 `labkit reset --task`를 실행하세요."
      - afterFailed: stuck
        en: "Answer with a word from the table. Go through it from the top: which objects existed while the controller manager was stopped?"
        ko: "표에 있는 단어로 답하세요. 표의 위에서부터 확인해 보세요. 컨트롤러 매니저가 멈춘 동안 어느 오브젝트까지 있었나요?"
    checks:
      - id: stopped
        title: {en: You created the Deployment while the controller manager was stopped, ko: 컨트롤러 매니저가 멈춘 동안 Deployment를 만들었다}
        points: 0
        sometime: task
        while: {down: controllerManager}
        has: {of: deployment/without-controller-manager, fields: {status: {observedGeneration: null}}}
      - id: stuck
        title: &stuck {en: You know where the Deployment got stuck, ko: Deployment가 멈춘 지점을 안다}
        points: 3
        after: [stopped]
        answer:
          id: without-controller-manager
          form: &stages {type: choice, options: [nothing, deployment, pending, assigned, running]}
          equals: "'deployment'"
          penalty: 2
          freeTries: 1
  - id: no-scheduler
    title: {en: Without the scheduler, ko: 스케줄러 없이}
    hints:
      - afterFailed: stopped
        en: "Only the scheduler may be stopped, and it must be stopped before you create the Deployment. To start this experiment over, run `labkit reset --task`."
        ko: "스케줄러만 멈춘 상태에서 Deployment를 만들어야 합니다. 이 실험을 다시 하려면 `labkit reset --task`를 실행하세요."
      - afterFailed: stuck
        en: "Answer with a word from the table. Was there a pod while the scheduler was stopped? What did its NODE column show?"
        ko: "표에 있는 단어로 답하세요. 스케줄러가 멈춘 동안 Pod가 있었나요? NODE 열에는 무엇이 나왔나요?"
    checks:
      - id: stopped
        points: 0
        sometime: task
        while: {down: scheduler}
        pods: {of: deployment/without-scheduler, are: Unscheduled, count: {atLeast: 1}}
      - id: stuck
        title: *stuck
        points: 3
        after: [stopped]
        answer:
          id: without-scheduler
          form: *stages
          equals: "'pending'"
          penalty: 2
          freeTries: 1
  - id: no-kubelet
    title: {en: Without the kubelet, ko: kubelet 없이}
    hints:
      - afterFailed: stopped
        en: "Only the kubelet may be stopped, and it must be stopped before you create the Deployment. To start this experiment over, run `labkit reset --task`."
        ko: "kubelet만 멈춘 상태에서 Deployment를 만들어야 합니다. 이 실험을 다시 하려면 `labkit reset --task`를 실행하세요."
      - afterFailed: stuck
        en: "Answer with a word from the table. Look at the pod's NODE column, not at its STATUS."
        ko: "표에 있는 단어로 답하세요. Pod의 STATUS 열이 아니라 NODE 열을 보세요."
    checks:
      - id: stopped
        title: {en: The Deployment had to wait for the stopped kubelet, ko: Deployment가 멈춘 kubelet을 기다렸다}
        points: 0
        sometime: task
        while: {down: kubelet/worker1}
        pods: {of: deployment/without-kubelet, are: Scheduled, fields: {status: {phase: Pending}}, count: {atLeast: 1}}
      - id: stuck
        title: *stuck
        points: 3
        after: [stopped]
        answer:
          id: without-kubelet
          form: *stages
          equals: "'assigned'"
          penalty: 2
          freeTries: 1
  - id: no-api-server
    title: {en: Without the API server, ko: API 서버 없이}
    hints:
      - afterFailed: stopped
        en: "Stop the API server first, and then create the Deployment."
        ko: "API 서버를 먼저 멈춘 다음 Deployment를 만드세요."
      - afterFailed: stuck
        en: "Answer with a word from the table. What did kubectl print, and what exists once the API server is back?"
        ko: "표에 있는 단어로 답하세요. kubectl이 무엇을 출력했나요? API 서버가 돌아온 뒤에는 무엇이 있나요?"
    checks:
      - id: stopped
        points: 0
        sometime: task
        down: apiServer
      - id: stuck
        title: *stuck
        points: 3
        after: [stopped]
        answer:
          id: without-api-server
          form: *stages
          equals: "'nothing'"
          penalty: 2
          freeTries: 1
  - id: no-etcd
    title: {en: Without etcd, ko: etcd 없이}
    hints:
      - afterFailed: stopped
        en: "Stop etcd first, and then create the Deployment."
        ko: "etcd를 먼저 멈춘 다음 Deployment를 만드세요."
      - afterFailed: stuck
        en: "Answer with a word from the table. What did kubectl print, and what exists once etcd is back?"
        ko: "표에 있는 단어로 답하세요. kubectl이 무엇을 출력했나요? etcd가 돌아온 뒤에는 무엇이 있나요?"
    checks:
      - id: stopped
        points: 0
        sometime: task
        down: etcd
      - id: stuck
        title: *stuck
        points: 3
        after: [stopped]
        answer:
          id: without-etcd
          form: *stages
          equals: "'nothing'"
          penalty: 2
          freeTries: 1
  - id: whole-again
    title: {en: With all components running, ko: 다시 온전하게}
    hints:
      - afterFailed: ready
        en: "`labkit status` shows whether every component is running. One that you have just started can take 20 seconds to become active."
        ko: "모든 컴포넌트가 실행 중인지는 `labkit status`에 나옵니다. 방금 시작한 컴포넌트는 일하기까지 20초쯤 걸릴 수 있습니다."
      - afterFailed: ready
        en: "The Deployment needs three replicas, and its pods need a running kubelet. `labkit status` shows which components are up."
        ko: "레플리카는 3개여야 하고, Pod가 시작되려면 kubelet이 실행 중이어야 합니다. 실행 중인 컴포넌트는 `labkit status`에 나옵니다."
    checks:
      - id: ready
        points: 6
        eventually: 2m
        runs: {of: deployment/whole, pods: 3}
      - id: resumed
        points: 4
        eventually: 2m
        all:
          - runs: deployment/without-controller-manager
          - runs: deployment/without-scheduler
          - runs: deployment/without-kubelet
  - id: your-turn
    title: {en: "Your turn: freeze every stage at once", ko: "직접 해 보기: 모든 단계를 한꺼번에 멈춰 세우기"}
    setup:
      - apply:
          manifest:
            - apiVersion: v1
              kind: ConfigMap
              metadata: {name: goal}
              data: {goal: "${replicas} replicas, ${created} pods, ${withNode} with a node, ${running} running"}
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: frozen}
              spec:
                replicas: 0
                selector: {matchLabels: {app: frozen}}
                template:
                  metadata: {labels: {app: frozen}}
                  spec: {containers: [{name: nginx, image: nginx}]}
      # Components that have just been started need their Leases.
      - wait: 20s
    hints:
      - afterFailed: running
        en: "`kubectl describe configmap goal` shows your numbers. You can scale more than once. Which pods need the most components?"
        ko: "목표 숫자는 `kubectl describe configmap goal`로 볼 수 있습니다. 스케일은 여러 번 해도 됩니다. 컴포넌트가 가장 많이 필요한 Pod는 어느 것인가요?"
      - en: "Begin with the pods that must run. Then stop the components from the end of the flow to its beginning, and leave them stopped."
        ko: "실행되어야 하는 Pod부터 만드세요. 그런 다음 흐름의 끝에 있는 컴포넌트부터 차례로 멈추고, 다시 시작하지 마세요."
      - en: "Scale to the smallest number, and wait until the pods run. Stop the kubelet, and scale to the next number. Do the same with the scheduler, and then with the controller manager."
        ko: "가장 작은 숫자로 스케일하고 Pod가 실행될 때까지 기다리세요. kubelet을 멈추고 다음 숫자로 스케일합니다. 스케줄러, 컨트롤러 매니저 순으로 똑같이 하세요."
    explanation:
      en: "Each gap between your numbers is one component's unfinished work. In an outage, read them the same way: missing pods point to the controller manager, pods without a node to the scheduler, and assigned pods that do not start to the kubelet."
      ko: "숫자 사이의 차이는 각 컴포넌트가 아직 하지 못한 일입니다. 장애가 났을 때도 이렇게 읽으면 됩니다. Pod가 모자라면 컨트롤러 매니저를, 노드가 없으면 스케줄러를, 노드가 있는데 시작되지 않으면 kubelet을 살펴보세요."
    mayChange: [deployment/frozen .spec.replicas]
    checks:
      - id: running
        title: {en: The right number of pods are running, ko: 실행 중인 Pod의 수가 맞다}
        points: 2
        pods: {of: deployment/frozen, are: Running, count: "${running}"}
      - id: assigned
        title: {en: The right number of pods have a node, ko: 노드가 정해진 Pod의 수가 맞다}
        points: 4
        after: [running]
        of: deployment/frozen
        all:
          - pods: {are: Scheduled, count: "${withNode}"}
          - pods: {are: Pending, fields: {status: {containerStatuses: {$not: null}}}, count: 0}
            says: [{en: The kubelet is already starting some of these pods., ko: kubelet이 이미 시작하고 있는 Pod가 있습니다.}]
      - id: pending
        title: {en: The right number of pods exist, ko: 전체 Pod의 수가 맞다}
        points: 4
        after: [assigned]
        pods: {of: deployment/frozen, count: "${created}"}
      - id: requested
        title: {en: The remaining replicas have no pod, ko: 나머지 레플리카에는 Pod가 없다}
        points: 5
        after: [pending]
        always: 2s
        all:
          - has: {of: deployment/frozen, fields: {spec: {replicas: "${replicas}"}}}
          - has: {of: replicasets -l app=frozen, fields: {spec: {replicas: {$not: "${replicas}"}}}}
            says: [{en: The controller manager has already acted on the last change., ko: 컨트롤러 매니저가 마지막 변경을 이미 처리했습니다.}]
