# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: quarantine, number: "4.3"}
title: {en: A pod in quarantine, ko: Pod 격리하기}
minutes: 20
picture: application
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
setup:
  # The pods are older than their ReplicaSet, which adopts them. This gives them names that a student can type.
  - apply: setup/web-1.yaml
  - wait:
      until:
        cel: "pods.filter(p, p.status.phase == 'Running').size() == 3"
        objects: {pods: pods -l app=web}
      atMost: 60s
  - apply: setup/web.yaml
  # A ReplicaSet treats pods of nearly the same age alike. These pods are much older than any that are created later.
  - fastForward: 30m
tasks:
  - id: isolate
    checks:
      - id: alive
        points: 0
        changed: {of: pod/web-2 .spec.containers, is: 0}
      - id: isolated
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
    checks:
      - id: relabeled
        points: 0
        changed: {of: pod/web-2 .metadata.labels.app, how: updated, to: {metadata: {labels: {app: web}}}}
      # After a long break, the pods count as equally old, and the ReplicaSet may delete web-2 itself.
      - id: returned
        points: 2
        after: [relabeled]
        runs: replicaset/web
      - id: deleted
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
    checks:
      - id: cured
        points: 3
        runs: {of: replicaset/web, image: "shop:2026", pods: {atLeast: 3}}
  - id: your-turn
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
    checks:
      - id: alive
        points: 0
        changed: {of: "pod/checkout-${sick} -n store .spec.containers", is: 0}
      - id: released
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
        points: 3
        after: [released]
        all:
          - runs: {of: service/web -n store, image: "checkout:7", pods: {atLeast: 4}}
          - runs: {of: service/mobile -n store, image: "checkout:7", pods: {atLeast: 4}}
      - id: monitored
        points: 5
        after: [no-customers]
        of: service/metrics -n store
        all:
          - runs: {pods: {atLeast: 5}}
          - pods: {image: "checkout:7-rc", count: {atLeast: 1}}
