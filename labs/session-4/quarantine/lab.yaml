# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: quarantine, number: "4.3"}
title: {en: A pod in quarantine, ko: Pod 격리하기}
minutes: 20
picture: application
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
    "checkout:7": {logs: [order accepted, card charged]}
    "checkout:7-rc": {logs: [order accepted, card charged, card charged again]}
variants:
  sick: {choice: [1, 2, 3, 4]}
  selectors: {choice: [a, b, c]}
submission:
  allow: [apply, create, replace, delete, patch, scale, request, kubectl, exec, node, fault, heal, stop, start, wait, fastForward, answer]
  continues: ["9913819052663928083", "2816796029033945150"]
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
        en: "A label determines whether a pod belongs to the ReplicaSet. To change a label that already has a value, `kubectl label` needs `--overwrite`."
        ko: "Pod가 ReplicaSet에 속하는지는 레이블로 정해집니다. 이미 값이 있는 레이블을 바꾸려면 `kubectl label`에 `--overwrite`가 필요합니다."
      - afterFailed: replaced
        en: "A new pod needs a few seconds to start. `kubectl get replicaset web` should show three desired and three ready replicas. If you scaled it, run `kubectl scale replicaset web --replicas=3`."
        ko: "새 Pod가 시작되려면 몇 초 걸립니다. kubectl get replicaset web을 보세요. 레플리카 세 개를 원하고, 세 개가 있어야 합니다. 레플리카 수를 바꾸었다면 kubectl scale replicaset web --replicas=3을 실행하세요."
    checks:
      - id: alive
        title: {en: "web-2 was not deleted", ko: "web-2를 지우지 않았다"}
        points: 0
        changed: {of: {kind: Pod, name: web-2}, how: deleted, is: 0}
        says:
          - en: "The original pod web-2 has been deleted."
            ko: "원래의 Pod web-2가 삭제되었습니다."
        hint:
          en: "Deleting the pod destroys the evidence. To try again, run `labkit reset --task`."
          ko: "Pod를 지우면 증거도 사라집니다. 다시 하려면 `labkit reset --task`를 실행하세요."
      - id: intact
        title: {en: "web-2 has kept its container", ko: "web-2의 컨테이너가 그대로다"}
        points: 0
        changed: {of: {kind: Pod, name: web-2}, how: updated, field: spec.containers, is: 0}
        says:
          - en: "Another image has replaced the container that you wanted to examine."
            ko: "이미지가 바뀌면서 조사하려던 컨테이너가 교체되었습니다."
        hint:
          en: "To try again, run `labkit reset --task`."
          ko: "다시 하려면 `labkit reset --task`를 실행하세요."
      - id: isolated
        title: {en: "web-2 is running and does not belong to the ReplicaSet", ko: "web-2가 실행 중이고 ReplicaSet에 속하지 않는다"}
        points: 3
        after: [alive, intact]
        eventually: 30s
        cel:
          cel: >-
            sick != null && sick.spec.containers[0].image == 'shop:2019' && sick.status.phase == 'Running'
            && sick.metadata.?labels.?app.orValue('') != 'web' && !has(sick.metadata.ownerReferences)
          objects: {sick: {kind: Pod, name: web-2}}
        says:
          - when: "sick.metadata.?labels.?app.orValue('') == 'web'"
            en: "web-2 still has the label app=web."
            ko: "web-2에 아직 app=web 레이블이 있습니다."
          - when: "has(sick.metadata.ownerReferences)"
            en: "The ReplicaSet has not yet released web-2."
            ko: "ReplicaSet이 아직 web-2를 놓아주지 않았습니다."
          - en: "web-2 is not running."
            ko: "web-2가 실행 중이 아닙니다."
      - id: replaced
        title: {en: The ReplicaSet has three running pods without it, ko: ReplicaSet에 web-2 말고도 실행 중인 Pod가 세 개 있다}
        points: 2
        after: [isolated]
        eventually: 30s
        cel:
          cel: "pods.filter(p, has(p.metadata.ownerReferences) && p.status.phase == 'Running').size() >= 3"
          objects: {pods: {kind: Pod, labelSelector: app=web}}
        says:
          - en: "The ReplicaSet has ${pods.filter(p, has(p.metadata.ownerReferences) && p.status.phase == 'Running').size()} of 3 pods running."
            ko: "ReplicaSet의 Pod 3개 중 ${pods.filter(p, has(p.metadata.ownerReferences) && p.status.phase == 'Running').size()}개가 실행 중입니다."
  - id: return
    title: {en: A helpful colleague, ko: 친절한 동료}
    hints:
      - afterFailed: deleted
        en: "A ReplicaSet reports each pod that it deletes: kubectl get events --field-selector reason=SuccessfulDelete"
        ko: "ReplicaSet은 무엇을 지웠는지 이벤트로 남깁니다: kubectl get events --field-selector reason=SuccessfulDelete"
      - afterFailed: deleted
        en: "The answer is the name of the pod, which is the last word of the event."
        ko: "이벤트의 마지막 단어인 Pod 이름이 답입니다."
    checks:
      - id: relabeled
        title: {en: "You gave web-2 the label app=web again", ko: "web-2에 app=web 레이블을 다시 붙였다"}
        points: 0
        changed: {of: {kind: Pod, name: web-2}, how: updated, field: metadata.labels.app, to: {metadata: {labels: {app: web}}}}
        says:
          - when: "sick == null"
            objects: {sick: {kind: Pod, name: web-2}}
            en: "web-2 no longer exists."
            ko: "web-2가 더 이상 없습니다."
          - when: "sick.metadata.?labels.?app.orValue('') == 'web'"
            objects: {sick: {kind: Pod, name: web-2}}
            en: "web-2 was not in quarantine during this task."
            ko: "이 과제 중에 web-2는 격리된 상태가 아니었습니다."
          - en: "web-2 does not have the label app=web."
            ko: "web-2에 app=web 레이블이 없습니다."
        hint:
          en: "The colleague gives web-2 the same label as the other pods. If you have deleted web-2, run `labkit reset --task`, or `labkit reset --task isolate` if that was in task 1."
          ko: "동료는 web-2에 다른 Pod와 같은 레이블을 붙입니다. web-2를 지웠다면 `labkit reset --task`를, 과제 1에서 지웠다면 `labkit reset --task isolate`를 실행하세요."
      # After a long break, the pods count as equally old, and the ReplicaSet may delete web-2 itself.
      - id: returned
        title: {en: "The ReplicaSet has the right number of pods again", ko: "ReplicaSet의 Pod 수가 다시 맞는다"}
        points: 2
        after: [relabeled]
        eventually: 30s
        cel:
          cel: >-
            web != null && pods.size() == web.spec.replicas && pods.all(p, has(p.metadata.ownerReferences) && !has(p.metadata.deletionTimestamp))
            && (sick == null || has(sick.metadata.ownerReferences))
          objects: {web: {kind: ReplicaSet, name: web}, pods: {kind: Pod, labelSelector: app=web}, sick: {kind: Pod, name: web-2}}
        says:
          - when: "web == null"
            en: "There is no ReplicaSet web."
            ko: "ReplicaSet web이 없습니다."
          - when: "sick != null && !has(sick.metadata.ownerReferences)"
            en: "web-2 does not belong to the ReplicaSet."
            ko: "web-2가 ReplicaSet에 속해 있지 않습니다."
          - en: "${pods.size()} pods have the label app=web, and the ReplicaSet has not yet finished adjusting them."
            ko: "app=web 레이블이 붙은 Pod가 ${pods.size()}개이고, ReplicaSet이 아직 수를 맞추는 중입니다."
      - id: deleted
        title: {en: You know which pod was deleted, ko: 어느 Pod가 지워졌는지 안다}
        points: 5
        after: [returned]
        answer:
          id: deleted
          form: {type: object, resource: pods, namespace: default}
          oneOf:
            # Earlier submissions may have the whole message.
            cel: "events.map(e, e.message.replace('Deleted pod: ', '')) + events.map(e, e.message)"
            objects: {events: {kind: Event, fieldSelector: reason=SuccessfulDelete}}
          penalty: 3
          freeTries: 1
  - id: cure
    title: {en: Correct the prices, ko: 가격 바로잡기}
    hints:
      - afterFailed: cured
        en: "Which image is in the ReplicaSet's template, and when does the ReplicaSet use that template?"
        ko: "ReplicaSet의 템플릿에는 어떤 이미지가 있나요? ReplicaSet은 그 템플릿을 언제 쓸까요?"
      - afterFailed: cured
        en: "You no longer need web-2, and the ReplicaSet replaces any pod that is missing."
        ko: "이제 web-2는 필요 없고, ReplicaSet은 모자란 Pod를 새로 만듭니다."
    checks:
      - id: sick
        title: {en: "web-2 had returned to the shop", ko: "web-2가 쇼핑몰로 돌아와 있었다"}
        points: 0
        sometime: task
        # The event stands for the return if web-2 was deleted in the previous task.
        cel:
          cel: "pods.exists(p, p.metadata.name == 'web-2') || events.size() > 0"
          objects: {pods: {kind: Pod, labelSelector: app=web}, events: {kind: Event, fieldSelector: reason=SuccessfulDelete}}
        says:
          - en: "web-2 was not put back into service, so there is nothing to correct."
            ko: "web-2가 다시 서비스에 들어간 적이 없어서 바로잡을 것이 없습니다."
        hint:
          en: "Give web-2 the label app=web, as in task 2. If you have deleted it, run `labkit reset --task isolate`."
          ko: "과제 2처럼 web-2에 app=web 레이블을 붙이세요. 이미 지웠다면 `labkit reset --task isolate`를 실행하세요."
      - id: not-by-hand
        title: {en: "The shop has no pod that you created yourself", ko: "쇼핑몰에 직접 만든 Pod가 없다"}
        points: 0
        eventually: 30s
        # The original pods are nearly as old as the cluster.
        cel:
          cel: >-
            pods.all(p, timestamp(p.metadata.creationTimestamp) - timestamp(home.metadata.creationTimestamp) < duration('10m')
            || p.metadata.managedFields.exists(m, m.manager == 'kube-controller-manager' && m.fieldsV1[?'f:spec'].hasValue()))
          objects: {pods: {kind: Pod, labelSelector: app=web, managedFields: true}, home: {kind: Namespace, name: default}}
        says:
          - when: "pods.size() > 0"
            en: "A pod with the label app=web was created by hand."
            ko: "app=web 레이블이 붙은 Pod 가운데 직접 만든 것이 있습니다."
        hint:
          en: "Delete your pod, and let the ReplicaSet replace it."
          ko: "직접 만든 Pod를 지우고 ReplicaSet이 새로 만들게 하세요."
      - id: cured
        title: {en: "Three pods are running, all with the 2026 prices", ko: "Pod 세 개가 모두 2026년 가격으로 실행된다"}
        points: 3
        after: [sick, not-by-hand]
        eventually: 60s
        cel:
          cel: >-
            pods.size() >= 3 && pods.all(p, p.status.phase == 'Running' && p.spec.containers[0].image == 'shop:2026')
          objects: {pods: {kind: Pod, labelSelector: app=web}}
        says:
          - when: "pods.filter(p, p.spec.containers[0].image != 'shop:2026').size() > 0"
            en: "Pod ${pods.filter(p, p.spec.containers[0].image != 'shop:2026')[0].metadata.name} has the image ${pods.filter(p, p.spec.containers[0].image != 'shop:2026')[0].spec.containers[0].image}."
            ko: "Pod ${pods.filter(p, p.spec.containers[0].image != 'shop:2026')[0].metadata.name}의 이미지는 ${pods.filter(p, p.spec.containers[0].image != 'shop:2026')[0].spec.containers[0].image}입니다."
          - en: "The shop has ${pods.filter(p, p.status.phase == 'Running').size()} of 3 pods running."
            ko: "쇼핑몰의 Pod 3개 중 ${pods.filter(p, p.status.phase == 'Running').size()}개가 실행 중입니다."
  - id: your-turn
    title: {en: "Your turn: isolated, but still monitored", ko: "직접 해 보기: 격리하되 모니터링은 그대로"}
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: store}}}
      - kubectl: run checkout-1 -n store --image=checkout:7 --labels=app=checkout,team=payments,tier=front,track=stable
      - kubectl: run checkout-2 -n store --image=checkout:7 --labels=app=checkout,team=payments,tier=front,track=stable
      - kubectl: run checkout-3 -n store --image=checkout:7 --labels=app=checkout,team=payments,tier=front,track=stable
      - kubectl: run checkout-4 -n store --image=checkout:7 --labels=app=checkout,team=payments,tier=front,track=stable
      - delete: {kind: Pod, namespace: store, name: "checkout-${sick}", gracePeriodSeconds: 0}
      - kubectl: run checkout-${sick} -n store --image=checkout:7-rc --labels=app=checkout,team=payments,tier=front,track=stable
      - wait:
          until:
            cel: "pods.filter(p, p.status.phase == 'Running').size() >= 4"
            objects: {pods: {kind: Pod, namespace: store}}
          atMost: 6m
      - only: {selectors: a}
        apply:
          namespace: store
          manifest:
            - apiVersion: apps/v1
              kind: ReplicaSet
              metadata: {name: checkout}
              spec:
                replicas: 4
                selector: {matchLabels: {app: checkout, track: stable}}
                template:
                  metadata: {labels: {app: checkout, team: payments, tier: front, track: stable}}
                  spec: {containers: [{name: checkout, image: "checkout:7"}]}
            - {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: checkout, tier: front}, ports: [{port: 80}]}}
            - {apiVersion: v1, kind: Service, metadata: {name: mobile}, spec: {selector: {team: payments, tier: front}, ports: [{port: 80}]}}
            - {apiVersion: v1, kind: Service, metadata: {name: metrics}, spec: {selector: {app: checkout, team: payments}, ports: [{port: 80}]}}
      - only: {selectors: b}
        apply:
          namespace: store
          manifest:
            - apiVersion: apps/v1
              kind: ReplicaSet
              metadata: {name: checkout}
              spec:
                replicas: 4
                selector: {matchLabels: {app: checkout, team: payments}}
                template:
                  metadata: {labels: {app: checkout, team: payments, tier: front, track: stable}}
                  spec: {containers: [{name: checkout, image: "checkout:7"}]}
            - {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: checkout, tier: front}, ports: [{port: 80}]}}
            - {apiVersion: v1, kind: Service, metadata: {name: mobile}, spec: {selector: {team: payments, track: stable}, ports: [{port: 80}]}}
            - {apiVersion: v1, kind: Service, metadata: {name: metrics}, spec: {selector: {app: checkout, track: stable}, ports: [{port: 80}]}}
      - only: {selectors: c}
        apply:
          namespace: store
          manifest:
            - apiVersion: apps/v1
              kind: ReplicaSet
              metadata: {name: checkout}
              spec:
                replicas: 4
                selector: {matchLabels: {app: checkout, tier: front}}
                template:
                  metadata: {labels: {app: checkout, team: payments, tier: front, track: stable}}
                  spec: {containers: [{name: checkout, image: "checkout:7"}]}
            - {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {tier: front, track: stable}, ports: [{port: 80}]}}
            - {apiVersion: v1, kind: Service, metadata: {name: mobile}, spec: {selector: {app: checkout, team: payments}, ports: [{port: 80}]}}
            - {apiVersion: v1, kind: Service, metadata: {name: metrics}, spec: {selector: {team: payments, tier: front}, ports: [{port: 80}]}}
      - wait: 3s
    hints:
      - en: "The logs show which pod it is. This time, four objects select it. Do they all look at the same labels?"
        ko: "어느 Pod인지는 로그에 나옵니다. 이번에는 오브젝트 네 개가 그 Pod를 선택합니다. 모두 같은 레이블을 볼까요?"
      - en: "`kubectl get replicasets,services -n store -o wide` shows the selectors. A pod matches a selector only if it has all of its labels. `kubectl describe service` shows which pods a Service reaches."
        ko: "셀렉터는 `kubectl get replicasets,services -n store -o wide`에 나옵니다. 셀렉터의 레이블이 모두 있는 Pod만 선택됩니다. Service가 어느 Pod로 연결되는지는 `kubectl describe service`로 확인하세요."
      - en: "Keep the two labels that the metrics Service selects, and remove the other two: `kubectl label pod NAME -n store KEY- KEY-`."
        ko: "Service metrics가 선택하는 레이블 두 개는 남기고 나머지 두 개를 지우세요: `kubectl label pod NAME -n store KEY- KEY-`"
    explanation:
      en: "A Service knows nothing about ReplicaSets: each evaluates its own selector. A pod can therefore lose its owner and still serve customers. Before you change a label, find every selector that uses it, including those of network policies."
      ko: "Service는 ReplicaSet을 알지 못하고, 둘은 각자의 셀렉터만 봅니다. 그래서 소유자가 없어진 Pod도 계속 손님을 받을 수 있습니다. 레이블을 바꾸기 전에 네트워크 정책까지 포함해 그 레이블을 쓰는 셀렉터를 모두 찾아보세요."
    checks:
      - id: alive
        title: {en: "The faulty pod was not deleted", ko: "문제의 Pod를 지우지 않았다"}
        points: 0
        changed: {of: {kind: Pod, namespace: store, name: "checkout-${sick}"}, how: deleted, is: 0}
        says:
          - en: "The pod that charged twice has been deleted."
            ko: "두 번씩 결제하던 Pod가 삭제되었습니다."
        hint:
          en: "Deleting the pod destroys the evidence. To try again, run `labkit reset --task`."
          ko: "Pod를 지우면 증거도 사라집니다. 다시 하려면 `labkit reset --task`를 실행하세요."
      - id: intact
        title: {en: "The faulty pod has kept its container", ko: "문제의 Pod의 컨테이너가 그대로다"}
        points: 0
        changed: {of: {kind: Pod, namespace: store, name: "checkout-${sick}"}, how: updated, field: spec.containers, is: 0}
        says:
          - en: "Another image has replaced the container that you wanted to examine."
            ko: "이미지가 바뀌면서 조사하려던 컨테이너가 교체되었습니다."
        hint:
          en: "To try again, run `labkit reset --task`."
          ko: "다시 하려면 `labkit reset --task`를 실행하세요."
      - id: only-one
        title: {en: "No healthy pod is in quarantine", ko: "격리된 정상 Pod가 없다"}
        points: 0
        cel:
          cel: "pods.filter(p, (p.metadata.name.matches('^checkout-[1-4]$') || has(p.metadata.generateName)) && p.spec.containers[0].image == 'checkout:7' && !has(p.metadata.ownerReferences)).size() == 0"
          objects: {pods: {kind: Pod, namespace: store}}
        says:
          - en: "A pod that does not charge twice has left the ReplicaSet."
            ko: "두 번 결제하지 않는 Pod가 ReplicaSet에서 빠져 있습니다."
        hint:
          en: "Give the healthy pod its labels back, or delete it."
          ko: "그 Pod의 레이블을 되돌리거나 그 Pod를 지우세요."
      - id: released
        title: {en: "The faulty pod is running, and the ReplicaSet has replaced it", ko: "문제의 Pod가 실행 중이고 ReplicaSet은 대신할 Pod를 만들었다"}
        points: 2
        after: [alive, intact, only-one]
        eventually: 30s
        cel:
          cel: >-
            sick != null && !has(sick.metadata.ownerReferences) && sick.spec.containers[0].image == 'checkout:7-rc'
            && sets.exists(s, has(s.status.readyReplicas) && s.status.readyReplicas >= 4)
          objects:
            sick: {kind: Pod, namespace: store, name: "checkout-${sick}"}
            sets: {kind: ReplicaSet, namespace: store}
        says:
          - when: "has(sick.metadata.ownerReferences)"
            en: "The faulty pod still belongs to the ReplicaSet."
            ko: "문제의 Pod가 아직 ReplicaSet에 속해 있습니다."
          - en: "The ReplicaSet has fewer than four ready pods."
            ko: "ReplicaSet의 준비된 Pod가 네 개보다 적습니다."
      - id: no-customers
        title: {en: "web and mobile reach four healthy pods, and not the faulty one", ko: "web과 mobile이 정상 Pod 네 개로만 연결된다"}
        points: 3
        after: [released]
        eventually: 30s
        cel:
          cel: >-
            services.filter(s, s.metadata.name in ['web', 'mobile'] && has(s.subsets) && has(s.subsets[0].addresses)
            && s.subsets[0].addresses.filter(a, pods.exists(p, p.metadata.name == a.targetRef.name && p.spec.containers[0].image == 'checkout:7')).size() >= 4
            && s.subsets[0].addresses.all(a, a.targetRef.name != 'checkout-${sick}')).size() == 2
          objects: {services: {kind: Endpoints, namespace: store}, pods: {kind: Pod, namespace: store}}
        says:
          - when: "services.exists(s, s.metadata.name == 'web' && s.subsets[0].addresses.exists(a, a.targetRef.name == sick.metadata.name))"
            objects: {sick: {kind: Pod, namespace: store, name: "checkout-${sick}"}}
            en: "The Service web still sends customers to the faulty pod."
            ko: "web Service가 아직 손님을 문제의 Pod로 보냅니다."
          - when: "services.exists(s, s.metadata.name == 'mobile' && s.subsets[0].addresses.exists(a, a.targetRef.name == sick.metadata.name))"
            objects: {sick: {kind: Pod, namespace: store, name: "checkout-${sick}"}}
            en: "The Service mobile still sends customers to the faulty pod."
            ko: "mobile Service가 아직 손님을 문제의 Pod로 보냅니다."
          - en: "The Service web or mobile reaches fewer than four healthy checkout pods."
            ko: "web 또는 mobile Service가 연결하는 정상 checkout Pod가 네 개보다 적습니다."
      - id: monitored
        title: {en: "metrics reaches all five pods", ko: "metrics가 Pod 다섯 개 모두로 연결된다"}
        points: 5
        after: [no-customers]
        eventually: 30s
        cel:
          cel: >-
            metrics != null && has(metrics.subsets) && metrics.subsets[0].addresses.size() >= 5
            && metrics.subsets[0].addresses.exists(a, a.targetRef.name == 'checkout-${sick}')
          objects: {metrics: {kind: Endpoints, namespace: store, name: metrics}}
        says:
          - when: "metrics == null"
            en: "There is no Service metrics."
            ko: "metrics Service가 없습니다."
          - when: "!has(metrics.subsets) || !metrics.subsets[0].addresses.exists(a, a.targetRef.name == sick.metadata.name)"
            objects: {sick: {kind: Pod, namespace: store, name: "checkout-${sick}"}}
            en: "The Service metrics no longer reaches the faulty pod."
            ko: "metrics Service가 더 이상 문제의 Pod로 연결되지 않습니다."
          - en: "The Service metrics reaches only ${metrics.subsets[0].addresses.size()} of the 5 pods."
            ko: "metrics Service가 Pod 5개 중 ${metrics.subsets[0].addresses.size()}개로만 연결됩니다."
