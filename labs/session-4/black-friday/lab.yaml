# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: black-friday, number: "4.7"}
title: {en: Black Friday, ko: 블랙 프라이데이}
minutes: 25
picture: application
objectives:
  - en: You can estimate how long a controller takes to process many objects, and say what it is waiting for.
    ko: 오브젝트가 많을 때 컨트롤러가 얼마나 걸릴지 어림잡고, 무엇을 기다리느라 느린지 말할 수 있습니다.
  - en: You can do a controller's work by hand in an emergency, and predict how the controller reacts.
    ko: 급할 때 컨트롤러가 할 일을 직접 하고, 컨트롤러가 어떻게 반응할지 예측할 수 있습니다.
cluster:
  preset: basic
  controllerManager: {flags: {concurrent-replicaset-syncs: "1"}}
  nodes: {count: 3}
variants:
  workload: {choice: [statefulset, daemonset]}
  lost: {choice: [1, 2]}
submission:
  continues: ["1622457575035389496", "2452720126058276978"]
setup:
  - apply: {file: shops.yaml}
  - wait:
      until:
        cel: "toys != null && has(toys.status.readyReplicas) && toys.status.readyReplicas == 1"
        objects: {toys: deployment/toys}
      atMost: 60s
  - wait: 5s
  - stop: controllerManager
  - delete: {kind: Pod, all: true}
  - fault: {id: slow-connection, delay: {link: "controllerManager | apiServer", by: 2s}}
tasks:
  - id: queue
    title: {en: Let the controller work, ko: 컨트롤러에 맡기기}
    hints:
      - afterFailed: first
        en: "The controller manager must be running, and it needs some time before it becomes active. Start it, and advance the clock by one minute."
        ko: "컨트롤러 매니저가 실행 중이어야 하고, 일을 시작하기까지 시간이 조금 걸립니다. 시작한 뒤 시계를 1분 앞으로 돌리세요."
      - afterFailed: seconds
        en: "Look at the AGE column. How many seconds older is the pod of shop-01 than the pod of shop-02? If you have healed the slow connection, run `labkit reset --task`."
        ko: "AGE 열을 보세요. shop-01의 Pod는 shop-02의 Pod보다 몇 초 먼저 생겼나요? 느린 연결을 이미 복구했다면 `labkit reset --task`를 실행하세요."
    checks:
      - id: first
        title: {en: "The controller has created a pod for a shop again", ko: "컨트롤러가 쇼핑몰의 Pod를 다시 만들었다"}
        points: 2
        eventually: 60s
        changed: {of: pods, how: created, through: component}
      - id: seconds
        title: {en: You measured the time for one shop, ko: 쇼핑몰 하나에 걸리는 시간을 쟀다}
        points: 3
        after: [first]
        answer: {form: {type: number, unit: seconds}, equals: "8", tolerance: 1, penalty: 2, freeTries: 1}
  - id: jump
    title: {en: Jump the queue, ko: 차례를 기다리지 않기}
    hints:
      - afterFailed: served
        en: "`kubectl run` creates a pod, and `--labels` sets its labels. If the controller was faster than you, run `labkit reset --task queue`: you have more than four minutes after the first shop opens."
        ko: "Pod는 `kubectl run`으로 만들고 레이블은 `--labels`로 붙입니다. 컨트롤러가 더 빨랐다면 `labkit reset --task queue`를 실행하세요. 첫 쇼핑몰이 열린 뒤로 4분 넘게 여유가 있습니다."
    checks:
      - id: served
        title: {en: "A matching pod of yours runs before the controller has reached toys", ko: "컨트롤러가 toys에 이르기 전에, 직접 만든 알맞은 Pod가 실행된다"}
        points: 4
        eventually: 20s
        of: pods -l app=toys --show-managed-fields
        all:
          # The controller manager manages the spec of the pods that it has created, but not of those that it has adopted.
          - has:
              fields: {metadata: {managedFields: [{manager: kube-controller-manager, fieldsV1: {"f:spec": {$not: null}}}]}}
              count: 0
            says: &late
              - en: "The controller has already created a pod for toys."
                ko: "컨트롤러가 이미 toys의 Pod를 만들었습니다."
          # The first pod was created before midnight.
          - has:
              of: &created events --field-selector reason=SuccessfulCreate,involvedObject.name=toys-5557bf46bc
              count: {atMost: 1}
            says: *late
          - pods:
              are: Running
              count: {atLeast: 1}
              image: nginx:1.27
              fields: {metadata: {labels: {pod-template-hash: 5557bf46bc}}}
  - id: drain
    title: {en: Let the queue drain, ko: 큐 비우기}
    hints:
      - afterFailed: drained
        en: "With the slow connection, the queue takes five minutes. Heal the fault, and advance the clock by one minute."
        ko: "연결이 느린 채로는 큐를 비우는 데 5분이 걸립니다. 장애를 복구하고 시계를 1분 앞으로 돌리세요."
      - afterFailed: one-pod
        en: "If toys has two pods, yours lacks a label that the ReplicaSet selects, so the controller created another one. Add the label, or delete your pod."
        ko: "toys의 Pod가 두 개인가요? 직접 만든 Pod에 ReplicaSet이 찾는 레이블이 빠져 있어서 컨트롤러가 하나를 더 만든 것입니다. 레이블을 붙이거나 그 Pod를 지우세요."
      - untilPassed: created
        en: "Run `kubectl get pods --selector app=toys`. The name of a pod shows who created it."
        ko: "kubectl get pods --selector app=toys의 이름을 보면 누가 만들었는지 알 수 있습니다."
    checks:
      - id: drained
        points: 1
        pods: {of: deployment/shop-40, are: Running}
      - id: one-pod
        title: {en: "The pods of toys match its ReplicaSet", ko: "toys의 Pod가 ReplicaSet과 맞는다"}
        points: 2
        after: [drained]
        all:
          - pods: {of: deployment/toys, count: 1}
          - pods: {of: pods -l app=toys, count: 1}
      - id: created
        title: {en: You know how much work the controller had left for toys, ko: 컨트롤러가 toys를 위해 할 일이 얼마나 남아 있었는지 안다}
        points: 3
        after: [one-pod]
        answer:
          form: {type: number}
          equals:
            cel: "created.size() - 1"
            objects: {created: *created}
          measuredWhen: "value >= 0"
          penalty: 2
  - id: your-turn
    title: {en: "Your turn: stand in for another controller", ko: "직접 해 보기: 다른 컨트롤러 대신하기"}
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: backend}}}
      - only: {workload: statefulset}
        apply:
          manifest:
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: cache, namespace: backend}
            spec:
              replicas: 3
              selector: {matchLabels: {app: cache}}
              template:
                metadata: {labels: {app: cache}}
                spec:
                  containers: [{name: cache, image: "redis:7.2"}]
      - only: {workload: daemonset}
        apply:
          manifest:
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: cache, namespace: backend}
            spec:
              selector: {matchLabels: {app: cache}}
              template:
                metadata: {labels: {app: cache}}
                spec:
                  containers: [{name: cache, image: "redis:7.2"}]
      - wait:
          until:
            cel: "pods.filter(p, p.status.phase == 'Running').size() >= 3"
            objects: {pods: pods -n backend}
          atMost: 6m
      - wait: 2s
      - stop: controllerManager
      # A new generation, so that the status shows when the controller has looked at the student's pod.
      - kubectl: patch ${workload} cache -n backend -p '{"spec":{"revisionHistoryLimit":5}}'
      - only: {workload: statefulset}
        kubectl: delete pod cache-${lost} -n backend
      - only: {workload: daemonset}
        kubectl: delete pods -n backend --field-selector spec.nodeName=worker${lost}
    hints:
      - en: "Who owns the two remaining pods? Compare their names, nodes and labels. What would the third one look like?"
        ko: "남은 Pod 두 개의 소유자는 무엇인가요? 이름, 노드, 레이블을 비교해 보세요. 세 번째 Pod는 어떤 모습이어야 할까요?"
      - en: "A StatefulSet needs one pod for each number, and a DaemonSet one on each node. Both replace a pod that seems to come from an old template, so the labels of the selector are not enough."
        ko: "StatefulSet은 번호마다, DaemonSet은 노드마다 Pod가 하나씩 필요합니다. 둘 다 예전 템플릿으로 만든 것처럼 보이는 Pod는 교체하므로, 셀렉터의 레이블만으로는 부족합니다."
      - en: "Create a pod with the same image and the labels app and controller-revision-hash of the others. For a StatefulSet, give it the missing name. For a DaemonSet, set spec.nodeName to the missing node. Then run `labkit fault start controllerManager` and `labkit clock +30s`."
        ko: "다른 Pod와 이미지, app 레이블, controller-revision-hash 레이블이 같은 Pod를 만드세요. StatefulSet이면 빠진 이름을 붙이고, DaemonSet이면 spec.nodeName에 빠진 노드를 적습니다. 그런 다음 `labkit fault start controllerManager`와 `labkit clock +30s`를 실행하세요."
    explanation:
      en: "A ReplicaSet only counts pods. A StatefulSet also looks at their names, a DaemonSet at their nodes, and both read the template's version from the label controller-revision-hash. None of them asks who created a pod."
      ko: "ReplicaSet은 Pod의 수만 셉니다. StatefulSet은 이름도, DaemonSet은 노드도 보고, 둘 다 controller-revision-hash 레이블로 템플릿의 버전을 판단합니다. 누가 Pod를 만들었는지는 어느 쪽도 따지지 않습니다."
    checks:
      - id: others
        title: {en: cache has kept its other two pods and its update strategy, ko: cache의 나머지 Pod 두 개와 업데이트 전략이 그대로다}
        points: 0
        unchanged: {of: [pods -n backend .metadata.uid, "${workload}/cache -n backend .spec.updateStrategy"]}
      - id: complete
        points: 1
        after: [others]
        runs: {of: "${workload}/cache -n backend", image: "redis:7.2", pods: 3}
      - id: no-surplus
        title: {en: "The controller has deleted no pod", ko: "컨트롤러가 지운 Pod가 없다"}
        points: 0
        after: [complete]
        requests: {by: "${workload}-controller", verb: delete, resource: pods, namespace: backend, code: 200, is: 0}
      - id: accepted
        title: {en: "The controller has accepted your pod", ko: "내가 만든 Pod를 컨트롤러가 받아들였다"}
        points: 9
        after: [no-surplus]
        requests: {by: "${workload}-controller", verb: create, resource: pods, namespace: backend, code: 201, is: 0}
        says: [{en: The controller has created a pod itself., ko: 컨트롤러가 Pod를 먼저 만들었습니다.}]
