# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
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
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 1}
variants:
  running: {integer: [1, 2]}
  withNode: {integer: [3, 4]}
  created: {integer: [5, 6]}
  replicas: {integer: [7, 9]}
submission:
  allow: [create, apply, replace, delete, patch, scale, kubectl, node, exec, fault, heal, stop, start, wait, fastForward, answer]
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
        cel:
          cel: "deployment != null && !has(deployment.status.observedGeneration)"
          objects: {deployment: {kind: Deployment, name: without-controller-manager}}
        says:
          - {when: "deployment == null", en: There is no Deployment without-controller-manager., ko: Deployment without-controller-manager가 없습니다.}
          - en: The Deployment did not have to wait, because the controller manager was running.
            ko: 컨트롤러 매니저가 실행 중이어서 Deployment가 멈추지 않았습니다.
      - id: stuck
        title: {en: You know where the Deployment got stuck, ko: Deployment가 멈춘 지점을 안다}
        points: 3
        after: [stopped]
        answer:
          id: without-controller-manager
          form: {type: choice, options: [nothing, deployment, pending, assigned, running]}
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
        title: {en: The Deployment had to wait for the stopped scheduler, ko: Deployment가 멈춘 스케줄러를 기다렸다}
        points: 0
        sometime: task
        while: {down: scheduler}
        cel:
          cel: >-
            deployment != null && pods.exists(p, has(p.metadata.generateName) && p.metadata.generateName.startsWith('without-scheduler-')
              && !has(p.spec.nodeName) && !has(p.status.conditions))
          objects: {deployment: {kind: Deployment, name: without-scheduler}, pods: {kind: Pod}}
        says:
          - {when: "deployment == null", en: There is no Deployment without-scheduler., ko: Deployment without-scheduler가 없습니다.}
          - &without-controllers
            when: "!has(deployment.status.observedGeneration)"
            en: The controller manager is not active yet. Start it if it is stopped, and advance the clock by 20 seconds.
            ko: 컨트롤러 매니저가 아직 일하지 않습니다. 멈춰 있다면 시작하고, 시계를 20초 앞으로 돌리세요.
          - &without-replicas
            when: "deployment.spec.replicas == 0"
            en: The Deployment asks for no replicas.
            ko: Deployment의 레플리카가 0개입니다.
          - en: The Deployment did not have to wait for the scheduler. Was it running?
            ko: Deployment가 스케줄러를 기다리지 않았습니다. 스케줄러가 실행 중이었나요?
      - id: stuck
        title: {en: You know where the Deployment got stuck, ko: Deployment가 멈춘 지점을 안다}
        points: 3
        after: [stopped]
        answer:
          id: without-scheduler
          form: {type: choice, options: [nothing, deployment, pending, assigned, running]}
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
        cel:
          cel: >-
            deployment != null && pods.exists(p, has(p.metadata.generateName) && p.metadata.generateName.startsWith('without-kubelet-')
              && has(p.spec.nodeName) && !has(p.status.containerStatuses))
          objects: {deployment: {kind: Deployment, name: without-kubelet}, pods: {kind: Pod}}
        says:
          - {when: "deployment == null", en: There is no Deployment without-kubelet., ko: Deployment without-kubelet이 없습니다.}
          - *without-controllers
          - *without-replicas
          - when: "pods.exists(p, !has(p.spec.nodeName) && !has(p.status.conditions))"
            en: The scheduler is not active yet. Start it if it is stopped, and advance the clock by 20 seconds.
            ko: 스케줄러가 아직 일하지 않습니다. 멈춰 있다면 시작하고, 시계를 20초 앞으로 돌리세요.
          - when: "pods.exists(p, !has(p.spec.nodeName))"
            en: The node does not accept the pod. That happens once its kubelet has been silent for 50 seconds, so create the Deployment sooner.
            ko: 노드가 Pod를 받지 않습니다. kubelet의 소식이 50초 동안 끊기면 이렇게 되므로 그 전에 Deployment를 만드세요.
          - en: The Deployment did not have to wait, because the kubelet was running.
            ko: kubelet이 실행 중이어서 Deployment가 멈추지 않았습니다.
      - id: stuck
        title: {en: You know where the Deployment got stuck, ko: Deployment가 멈춘 지점을 안다}
        points: 3
        after: [stopped]
        answer:
          id: without-kubelet
          form: {type: choice, options: [nothing, deployment, pending, assigned, running]}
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
        title: {en: You stopped the API server before the Deployment existed, ko: Deployment가 생기기 전에 API 서버를 멈췄다}
        points: 0
        sometime: task
        while: {down: apiServer}
        unchanged: {of: [{kind: Deployment, name: without-api-server}], nothingAdded: true}
        says:
          - when: "deployment != null"
            objects: {deployment: {kind: Deployment, name: without-api-server}}
            en: The Deployment without-api-server was created while the API server was running. Delete it with `kubectl delete deployment without-api-server`.
            ko: API 서버가 실행 중일 때 Deployment가 만들어졌습니다. `kubectl delete deployment without-api-server`로 지우세요.
          - en: You have not stopped the API server for this experiment yet.
            ko: 이 실험에서 아직 API 서버를 멈추지 않았습니다.
      - id: stuck
        title: {en: You know where the Deployment got stuck, ko: Deployment가 멈춘 지점을 안다}
        points: 3
        after: [stopped]
        answer:
          id: without-api-server
          form: {type: choice, options: [nothing, deployment, pending, assigned, running]}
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
        title: {en: You stopped etcd, ko: etcd를 멈췄다}
        points: 0
        sometime: task
        while: {down: etcd}
        cel: "true"
        says:
          - {en: You have not stopped etcd in this task yet., ko: 이 과제에서 아직 etcd를 멈추지 않았습니다.}
      - id: stuck
        title: {en: You know where the Deployment got stuck, ko: Deployment가 멈춘 지점을 안다}
        points: 3
        after: [stopped]
        answer:
          id: without-etcd
          form: {type: choice, options: [nothing, deployment, pending, assigned, running]}
          equals: "'nothing'"
          penalty: 2
          freeTries: 1
        says:
          - when: "deployment != null"
            objects: {deployment: {kind: Deployment, name: without-etcd}}
            en: The Deployment without-etcd was stored while etcd was running. Delete it, and repeat the experiment before you answer again.
            ko: Deployment without-etcd는 etcd가 실행 중일 때 저장되었습니다. 지우고 실험을 다시 한 뒤에 답하세요.
  - id: whole-again
    title: {en: With all components running, ko: 다시 온전하게}
    hints:
      - afterFailed: scheduled
        en: "`labkit status` shows whether every component is running. One that you have just started can take 20 seconds to become active."
        ko: "모든 컴포넌트가 실행 중인지는 `labkit status`에 나옵니다. 방금 시작한 컴포넌트는 일하기까지 20초쯤 걸릴 수 있습니다."
      - afterFailed: ready
        en: "The Deployment needs three replicas, and its pods need a running kubelet. `labkit status` shows which components are up."
        ko: "레플리카는 3개여야 하고, Pod가 시작되려면 kubelet이 실행 중이어야 합니다. 실행 중인 컴포넌트는 `labkit status`에 나옵니다."
    checks:
      - id: scheduled
        title: {en: The scheduler has placed a pod of whole, ko: 스케줄러가 whole의 Pod를 배치했다}
        points: 0
        eventually: 2m
        event: {reason: Scheduled, messageContains: default/whole-}
        says:
          - {when: "whole == null", objects: {whole: {kind: Deployment, name: whole}}, en: There is no Deployment whole., ko: Deployment whole이 없습니다.}
          - en: The scheduler has not chosen a node for any pod of whole yet.
            ko: 스케줄러가 노드를 정해 준 whole의 Pod가 아직 없습니다.
      - id: ready
        title: {en: All three replicas are ready, ko: 레플리카 3개 중 3개가 준비된다}
        points: 6
        after: [scheduled]
        eventually: 2m
        resource:
          of: {kind: Deployment, name: whole}
          object: {spec: {replicas: 3, template: {spec: {nodeName: null}}}, status: {readyReplicas: 3}}
      - id: resumed
        title: {en: The Deployments of the first three experiments are running, ko: 처음 세 실험의 Deployment가 실행된다}
        points: 4
        after: [no-controller-manager/stopped, no-scheduler/stopped, no-kubelet/stopped]
        eventually: 2m
        cel:
          cel: "[first, second, third].all(d, d != null && has(d.status.readyReplicas))"
          objects:
            first: {kind: Deployment, name: without-controller-manager}
            second: {kind: Deployment, name: without-scheduler}
            third: {kind: Deployment, name: without-kubelet}
        says:
          - {when: "first == null", en: There is no Deployment without-controller-manager., ko: Deployment without-controller-manager가 없습니다.}
          - {when: "second == null", en: There is no Deployment without-scheduler., ko: Deployment without-scheduler가 없습니다.}
          - {when: "third == null", en: There is no Deployment without-kubelet., ko: Deployment without-kubelet이 없습니다.}
          - en: "No pod is ready in ${[first, second, third].filter(d, !has(d.status.readyReplicas)).map(d, d.metadata.name)}. Is every component running?"
            ko: "${[first, second, third].filter(d, !has(d.status.readyReplicas)).map(d, d.metadata.name)}에 준비된 Pod가 없습니다. 모든 컴포넌트가 실행 중인가요?"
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
    checks:
      - id: scaled-only
        title: {en: You changed only the number of replicas of frozen, ko: frozen에서 레플리카 수만 바꿨다}
        points: 0
        unchanged:
          of: [{kind: Deployment, name: frozen, namespace: default, fields: [spec]}]
          except: [{kind: Deployment, name: frozen, fields: [spec.replicas, metadata.uid]}]
      - id: untouched
        title: {en: You did not create or edit its pods by hand, ko: Pod를 직접 만들거나 고치지 않았다}
        points: 0
        hint: &start-over
          en: To start this task over, run `labkit reset --task`.
          ko: 이 과제를 다시 하려면 `labkit reset --task`를 실행하세요.
        changed:
          of: {kind: Pod, labelSelector: app=frozen, fields: [metadata.labels, spec.nodeName, status.phase]}
          # A deletion has no object after the write, so it is allowed.
          to: {kind: Pod}
          through: api
          is: 0
      - id: unpinned
        title: {en: None of its pods bypassed the scheduler, ko: 스케줄러를 거치지 않고 배치된 Pod가 없다}
        points: 0
        hint: *start-over
        changed: {of: {kind: Pod, labelSelector: app=frozen}, how: created, to: {spec: {nodeName: worker1}}, is: 0}
        says:
          - en: A pod of frozen already had a nodeName when it was created.
            ko: 만들어질 때부터 nodeName이 정해져 있던 frozen의 Pod가 있습니다.
      - id: own-pods
        title: {en: All its pods come from the original template, ko: 모든 Pod가 원래 템플릿으로 만들어졌다}
        points: 0
        cel:
          cel: >-
            pods.all(p, p.metadata.?generateName.orValue('').matches('^frozen-[^-]+-$') && p.spec.schedulerName == 'default-scheduler'
              && !has(p.spec.schedulingGates))
          objects: {pods: {kind: Pod, labelSelector: app=frozen}}
        says:
          - en: A pod with the label app=frozen belongs to another workload, or is kept away from the scheduler.
            ko: 레이블이 app=frozen인 Pod 가운데 다른 워크로드의 것이거나 스케줄러가 다루지 않도록 설정된 것이 있습니다.
      - id: running
        title: {en: The right number of pods are running, ko: 실행 중인 Pod의 수가 맞다}
        points: 2
        after: [scaled-only, untouched, unpinned, own-pods]
        count: {of: {kind: Pod, labelSelector: app=frozen, fieldSelector: status.phase=Running}, is: "${running}"}
        says:
          - objects: {pods: {kind: Pod, labelSelector: app=frozen, fieldSelector: status.phase=Running}}
            en: "The number of running pods of frozen is ${pods.size()}, and your goal is ${running}."
            ko: "frozen의 Pod 중 실행 중인 것은 ${pods.size()}개이고, 목표는 ${running}개입니다."
      - id: assigned
        title: {en: The right number of pods have a node, ko: 노드가 정해진 Pod의 수가 맞다}
        points: 4
        after: [running]
        cel:
          cel: "pods.filter(p, has(p.spec.nodeName) && (p.status.phase == 'Running' || !has(p.status.containerStatuses))).size() == ${withNode}"
          objects: {pods: {kind: Pod, labelSelector: app=frozen}}
        says:
          - when: "pods.exists(p, p.status.phase != 'Running' && has(p.status.containerStatuses))"
            en: The kubelet has already begun to start some pods. They do not count, because they are not waiting for a stopped component.
            ko: kubelet이 이미 시작하고 있는 Pod가 있습니다. 멈춘 컴포넌트를 기다리는 것이 아니므로 세지 않습니다.
          - en: "The number of pods of frozen with a node is ${pods.filter(p, has(p.spec.nodeName)).size()}, and your goal is ${withNode}."
            ko: "frozen의 Pod 중 노드가 정해진 것은 ${pods.filter(p, has(p.spec.nodeName)).size()}개이고, 목표는 ${withNode}개입니다."
      - id: pending
        title: {en: The right number of pods exist, ko: 전체 Pod의 수가 맞다}
        points: 4
        after: [assigned]
        cel:
          cel: "pods.filter(p, has(p.spec.nodeName) || !has(p.status.conditions)).size() == ${created}"
          objects: {pods: {kind: Pod, labelSelector: app=frozen}}
        says:
          - when: "pods.exists(p, !has(p.spec.nodeName) && has(p.status.conditions))"
            en: "The scheduler has found no suitable node for ${pods.filter(p, !has(p.spec.nodeName) && has(p.status.conditions)).map(p, p.metadata.name)}. Such pods do not count, because they are not waiting for a stopped component. Delete them."
            ko: "스케줄러가 ${pods.filter(p, !has(p.spec.nodeName) && has(p.status.conditions)).map(p, p.metadata.name)}에 알맞은 노드를 찾지 못했습니다. 이런 Pod는 멈춘 컴포넌트를 기다리는 것이 아니므로 세지 않습니다. 지우세요."
          - en: "Deployment frozen has ${pods.size()} pods, and your goal is ${created}."
            ko: "frozen의 Pod는 ${pods.size()}개이고, 목표는 ${created}개입니다."
      - id: requested
        title: {en: The remaining replicas have no pod, ko: 나머지 레플리카에는 Pod가 없다}
        points: 5
        after: [pending]
        always: 2s
        cel:
          cel: "frozen.spec.replicas == ${replicas} && pods.size() == ${created} && frozen.status.observedGeneration < frozen.metadata.generation"
          objects: {frozen: {kind: Deployment, name: frozen}, pods: {kind: Pod, labelSelector: app=frozen}}
        says:
          - when: "frozen.spec.replicas != ${replicas}"
            en: "Deployment frozen asks for ${frozen.spec.replicas} replicas, and your goal is ${replicas}."
            ko: "frozen이 요청한 레플리카는 ${frozen.spec.replicas}개이고, 목표는 ${replicas}개입니다."
          - when: "pods.size() != ${created}"
            en: "Deployment frozen has ${pods.size()} pods, and your goal is ${created}."
            ko: "frozen의 Pod는 ${pods.size()}개이고, 목표는 ${created}개입니다."
          - en: The missing pods are not waiting for a stopped component. Something else keeps them from being created.
            ko: 모자란 Pod가 멈춘 컴포넌트를 기다리는 것이 아닙니다. 다른 이유로 생성되지 못하고 있습니다.
