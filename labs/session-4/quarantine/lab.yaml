# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: quarantine, number: "4.3"}
title: {en: A pod in quarantine, ko: Pod 격리하기}
minutes: 10
objectives:
  - en: You can take a pod out of service without stopping it.
    ko: Pod를 멈추지 않고 사용자에게서 떼어 놓을 수 있습니다.
  - en: You can say which pods belong to a ReplicaSet, and which one it deletes when there are too many.
    ko: 어떤 Pod가 ReplicaSet에 속하는지, Pod가 원하는 수보다 많을 때 ReplicaSet이 어느 것을 지우는지 말할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 3}
  images:
    "shop:2019": {logs: [prices of 2019]}
    "shop:2026": {logs: [prices of 2026]}
submission: {allow: [create, delete, patch, scale, fault, heal, stop, start, wait, fastForward, answer]}
setup:
  # The pods are older than their ReplicaSet, which adopts them. This gives them names that a student can type.
  - apply:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: web-1, labels: {app: web}}
          spec: {containers: [{name: web, image: "shop:2026"}]}
        - apiVersion: v1
          kind: Pod
          metadata: {name: web-2, labels: {app: web}}
          spec: {containers: [{name: web, image: "shop:2019"}]}
        - apiVersion: v1
          kind: Pod
          metadata: {name: web-3, labels: {app: web}}
          spec: {containers: [{name: web, image: "shop:2026"}]}
  - wait:
      until:
        cel: "pods.filter(p, p.status.phase == 'Running').size() == 3"
        objects: {pods: {kind: Pod, labelSelector: app=web}}
      atMost: 60s
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: ReplicaSet
        metadata: {name: web, labels: {app: web}}
        spec:
          replicas: 3
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: web, image: "shop:2026"}]}
  # A ReplicaSet treats pods of nearly the same age alike. These pods are much older than any that are created later.
  - fastForward: 30m
tasks:
  - id: isolate
    title: {en: Isolate the pod, ko: Pod 격리하기}
    hints:
      - afterFailed: isolated
        en: "A label determines whether a pod belongs to the ReplicaSet. Compare the labels with `kubectl get pods --show-labels`. If web-2 is gone, run `labkit reset` to start over."
        ko: "Pod가 ReplicaSet에 속하는지는 레이블로 정해집니다. 비교해 보세요: kubectl get pods --show-labels. web-2가 없다면 labkit reset으로 새로 시작하세요."
      - afterFailed: isolated
        en: "Run `kubectl label pod web-2 app=sick --overwrite`. If web-2 no longer exists, run `labkit reset` to start over."
        ko: "kubectl label pod web-2 app=sick --overwrite를 실행하세요. web-2가 이미 없다면 labkit reset으로 새로 시작하세요."
      - afterFailed: replaced
        en: "A new pod needs a few seconds to start. `kubectl get replicaset web` should show three desired and three ready replicas. If you scaled it, run `kubectl scale replicaset web --replicas=3`."
        ko: "새 Pod가 시작되려면 몇 초 걸립니다. kubectl get replicaset web을 보세요. 레플리카 세 개를 원하고, 세 개가 있어야 합니다. 레플리카 수를 바꾸었다면 kubectl scale replicaset web --replicas=3을 실행하세요."
    checks:
      - id: isolated
        title: {en: "web-2 is running and does not belong to the ReplicaSet", ko: web-2가 실행 중이고 ReplicaSet에 속하지 않는다}
        points: 3
        eventually: 30s
        cel:
          cel: "sick != null && sick.spec.containers[0].image == 'shop:2019' && sick.status.phase == 'Running' && !has(sick.metadata.deletionTimestamp) && !has(sick.metadata.ownerReferences)"
          objects: {sick: {kind: Pod, name: web-2}}
      - id: replaced
        title: {en: The ReplicaSet has three running pods without it, ko: ReplicaSet에 web-2 말고도 실행 중인 Pod가 세 개 있다}
        points: 2
        after: [isolated]
        eventually: 30s
        cel:
          cel: "pods.size() == 3 && pods.all(p, has(p.metadata.ownerReferences) && p.status.phase == 'Running')"
          objects: {pods: {kind: Pod, labelSelector: app=web}}
  - id: return
    title: {en: A helpful colleague, ko: 친절한 동료}
    hints:
      - afterFailed: returned
        en: "The colleague gives web-2 the same label as the other pods. Do not delete web-2 before the last task. If it no longer exists, run `labkit reset` to start over."
        ko: "동료는 web-2에 다른 Pod와 같은 레이블을 붙입니다. web-2가 이미 없다면 labkit reset으로 새로 시작하세요. web-2는 마지막 과제에서 지웁니다."
      - afterFailed: returned
        en: "kubectl label pod web-2 app=web --overwrite"
        ko: "kubectl label pod web-2 app=web --overwrite"
      - afterFailed: deleted
        en: "A ReplicaSet reports each pod that it deletes: kubectl get events --field-selector reason=SuccessfulDelete"
        ko: "ReplicaSet은 무엇을 지웠는지 이벤트로 남깁니다: kubectl get events --field-selector reason=SuccessfulDelete"
      - afterFailed: deleted
        en: "The answer is the name of the pod, which is the last word of the event."
        ko: "이벤트의 마지막 단어인 Pod 이름이 답입니다."
    checks:
      - id: returned
        title: {en: "web-2 belongs to the ReplicaSet again, and the ReplicaSet has three pods", ko: web-2가 다시 ReplicaSet에 속하고 ReplicaSet의 Pod는 세 개다}
        points: 2
        eventually: 30s
        cel:
          cel: "pods.size() == 3 && pods.exists(p, p.metadata.name == 'web-2') && pods.all(p, has(p.metadata.ownerReferences) && !has(p.metadata.deletionTimestamp))"
          objects: {pods: {kind: Pod, labelSelector: app=web}}
      - id: deleted
        title: {en: You know which pod was deleted, ko: 어느 Pod가 지워졌는지 안다}
        points: 5
        after: [returned]
        answer:
          id: deleted
          oneOf:
            cel: "events.map(e, e.message.replace('Deleted pod: ', ''))"
            objects: {events: {kind: Event, fieldSelector: reason=SuccessfulDelete}}
  - id: cure
    title: {en: Correct the prices, ko: 가격 바로잡기}
    hints:
      - afterFailed: cured
        en: "You no longer need web-2, and the ReplicaSet will replace it: kubectl delete pod web-2"
        ko: "이제 web-2는 필요 없고, ReplicaSet이 대신할 Pod를 만듭니다: kubectl delete pod web-2"
    checks:
      - id: cured
        title: {en: "Three pods are running, all with the 2026 prices", ko: Pod 세 개가 모두 2026년 가격으로 실행된다}
        points: 3
        eventually: 60s
        cel:
          cel: "pods.size() == 3 && pods.all(p, p.status.phase == 'Running' && p.spec.containers[0].image == 'shop:2026')"
          objects: {pods: {kind: Pod}}
