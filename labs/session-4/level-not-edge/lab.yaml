# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: level-not-edge, number: "4.2"}
title: {en: "Level, not edge", ko: 이벤트가 아니라 상태}
minutes: 15
objectives:
  - en: You can explain why a controller that missed events still does the right thing.
    ko: 이벤트를 놓친 컨트롤러가 왜 그래도 올바르게 동작하는지 설명할 수 있습니다.
  - en: You can tell from metadata.generation how often the spec of an object has changed.
    ko: metadata.generation을 보고 오브젝트의 spec이 몇 번 바뀌었는지 알 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 3}
submission: {allow: [create, delete, patch, scale, fault, heal, stop, start, wait, fastForward, answer]}
setup:
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec:
          replicas: 3
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              containers: [{name: web, image: "nginx:1.27"}]
  - wait:
      until:
        cel: "web != null && has(web.status.readyReplicas) && web.status.readyReplicas == 3"
        objects: {web: {kind: Deployment, name: web}}
      atMost: 60s
tasks:
  - id: catch-up
    title: {en: Make changes while the controllers are down, ko: 컨트롤러가 없는 동안 바꾸기}
    hints:
      - afterFailed: three-changes
        en: "First stop the controller manager with `labkit fault stop controllerManager`. Then scale the Deployment three times, to 7, to 2 and to 5: kubectl scale deployment web --replicas=7"
        ko: "먼저 컨트롤러 매니저를 멈추세요(labkit fault stop controllerManager). 그런 다음 Deployment의 레플리카 수를 7, 2, 5로 세 번 바꾸세요: kubectl scale deployment web --replicas=7"
      - afterFailed: caught-up
        en: "If the controller manager is not running yet, run `labkit fault start controllerManager`, and then `labkit clock +30s`."
        ko: "컨트롤러 매니저가 다시 실행 중인가요? labkit fault start controllerManager 다음에 labkit clock +30s를 실행하세요."
      - afterFailed: one-reaction
        en: "The controller manager saw more than the last change. It must be stopped before you scale for the first time, so run `labkit reset` to start over."
        ko: "컨트롤러 매니저가 마지막 변경 말고도 다른 변경을 보았습니다. 처음 scale하기 전에 멈춰야 합니다. labkit reset으로 새로 시작하세요."
      - afterFailed: four-pods
        en: "Delete the pods on two of the workers while the controller manager is stopped, so that one pod is left. Run `labkit reset` to start over."
        ko: "컨트롤러 매니저가 멈춰 있는 동안 워커 두 대의 Pod를 지워서 Pod 하나만 남기세요. labkit reset으로 새로 시작할 수 있습니다."
      - afterFailed: created
        en: "Run `kubectl get pods`, and count the pods that are younger than the one that you left on worker3. Answer with a number."
        ko: "kubectl get pods에서, 지우지 않고 남겨 둔 worker3의 Pod보다 나중에 생긴 Pod를 세어 보세요. 답은 숫자로 쓰세요."
      - afterFailed: resized
        en: A new object has generation 1. Each change to its spec adds one. Answer with a number.
        ko: 새 오브젝트의 generation은 1이고, spec이 바뀔 때마다 1씩 커집니다. 답은 숫자로 쓰세요.
    checks:
      - id: three-changes
        title: {en: "You scaled the Deployment three times, ending with 5 replicas", ko: "Deployment의 레플리카 수를 세 번 바꾸었고, 마지막 값은 5개다"}
        points: 1
        cel:
          cel: "web != null && web.metadata.generation >= 4 && web.spec.replicas == 5"
          objects: {web: {kind: Deployment, name: web}}
      - id: caught-up
        title: {en: The Deployment is available again, ko: Deployment가 다시 Available이 된다}
        points: 3
        after: [three-changes]
        eventually: 60s
        # The status from before the changes also says Available, but it does not count.
        condition: {of: {kind: Deployment, name: web}, type: Available}
      # The next two titles must not give away the answers to the questions.
      - id: one-reaction
        title: {en: The controller manager was stopped while you scaled, ko: 레플리카 수를 바꾸는 동안 컨트롤러 매니저가 멈춰 있었다}
        points: 3
        after: [caught-up]
        cel:
          cel: "sets.size() == 1 && sets[0].metadata.generation == 2"
          objects: {sets: {kind: ReplicaSet, labelSelector: app=web}}
      - id: four-pods
        title: {en: "It stayed stopped, and you deleted two pods", ko: "Pod 두 개를 지울 때까지 컨트롤러 매니저가 줄곧 멈춰 있었다"}
        points: 3
        after: [caught-up]
        requests: {by: replicaset-controller, verb: create, resource: pods, code: 201, is: 4}
      - id: created
        title: {en: You counted the new pods, ko: 새 Pod의 수를 맞혔다}
        points: 3
        after: [four-pods]
        answer: {id: created, equals: "4"}
      - id: resized
        title: {en: You counted the changes to the ReplicaSet, ko: ReplicaSet이 바뀐 횟수를 맞혔다}
        points: 2
        after: [one-reaction]
        answer: {id: resized, equals: "1"}
