# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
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
  preset: basic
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
        objects: {pods: pods -l app=web}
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
        title: {en: web-2 has kept its container, ko: web-2의 컨테이너가 그대로다}
        points: 0
        changed: {of: pod/web-2 .spec.containers, is: 0}
      - id: isolated
        title: {en: "web-2 is running and does not belong to the ReplicaSet", ko: "web-2가 실행 중이고 ReplicaSet에 속하지 않는다"}
        points: 3
        after: [alive]
        runs:
          of: pod/web-2
          fields: {metadata: {labels: {app: {$not: web}}, ownerReferences: null}}
      - id: replaced
        points: 2
        after: [isolated]
        runs: {of: replicaset/web, pods: {atLeast: 3}}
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
        changed: {of: pod/web-2 .metadata.labels.app, how: updated, to: {metadata: {labels: {app: web}}}}
      # After a long break, the pods count as equally old, and the ReplicaSet may delete web-2 itself.
      - id: returned
        points: 2
        after: [relabeled]
        runs: replicaset/web
      - id: deleted
        title: {en: You know which pod was deleted, ko: 어느 Pod가 지워졌는지 안다}
        points: 5
        after: [returned]
        answer:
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
      - id: cured
        points: 3
        runs: {of: replicaset/web, image: "shop:2026", pods: {atLeast: 3}}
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
            objects: {pods: pods -n store}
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
        title: {en: The faulty pod has kept its container, ko: 문제의 Pod의 컨테이너가 그대로다}
        points: 0
        changed: {of: "pod/checkout-${sick} -n store .spec.containers", is: 0}
      - id: released
        title: {en: "The faulty pod is running, and the ReplicaSet has replaced it", ko: "문제의 Pod가 실행 중이고 ReplicaSet은 대신할 Pod를 만들었다"}
        points: 2
        after: [alive]
        all:
          - runs: {of: "pod/checkout-${sick} -n store", fields: {metadata: {ownerReferences: null}}}
            says:
              - en: "The faulty pod still belongs to the ReplicaSet, or no longer runs its image."
                ko: "문제의 Pod가 아직 ReplicaSet에 속해 있거나, 원래 이미지로 실행되고 있지 않습니다."
          - pods: {of: replicasets -n store, are: Ready, count: {atLeast: 4}}
          - pods:
              of: pods -n store
              image: checkout:7
              fields: {metadata: {name: {$oneOf: [checkout-1, checkout-2, checkout-3, checkout-4]}, ownerReferences: null}}
              count: 0
            says:
              - en: "A healthy pod has left the ReplicaSet. Give it its labels back, or delete it."
                ko: "정상 Pod가 ReplicaSet에서 빠졌습니다. 레이블을 되돌리거나 그 Pod를 지우세요."
      - id: no-customers
        title: {en: "web and mobile reach four healthy pods, and not the faulty one", ko: "web과 mobile이 정상 Pod 네 개로만 연결된다"}
        points: 3
        after: [released]
        all:
          - runs: {of: service/web -n store, image: "checkout:7", pods: {atLeast: 4}}
          - runs: {of: service/mobile -n store, image: "checkout:7", pods: {atLeast: 4}}
      - id: monitored
        title: {en: "metrics reaches all five pods", ko: "metrics가 Pod 다섯 개 모두로 연결된다"}
        points: 5
        after: [no-customers]
        of: service/metrics -n store
        all:
          - runs: {pods: {atLeast: 5}}
          - pods: {image: "checkout:7-rc", count: {atLeast: 1}}
