# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: webhook-outage, number: "3.4"}
title: {en: Webhook outage, ko: 웹훅 장애}
minutes: 25
cluster: basic
variants:
  cause: {choice: [selector, port, authority, resource]}
setup:
  - apply: {file: club.yaml}
  - wait: &ready
      until:
        cel: "doorman != null && has(doorman.status.readyReplicas)"
        objects: {doorman: {kind: Deployment, namespace: club, name: doorman}}
      atMost: 60s
  - apply: {file: webhooks.yaml}
tasks:
  - id: entrance
    checks:
      - id: stamped
        points: 3
        has: pods -l added-label=yes
  - id: outage
    checks:
      - id: locked-out
        points: 1
        eventually: 30s
        event: {reason: FailedCreate, regarding: {kind: ReplicaSet, namespace: club}, messageContains: failed calling webhook}
      - id: configuration
        points: 3
        after: [locked-out]
        answer: {form: {type: choice, options: [house-rules, stamps]}, equals: "'stamps'", penalty: 2}
  - id: recover
    checks:
      - id: tested
        points: 1
        changed: {of: pods -l app=doorman -n club, how: deleted, through: api}
      - id: guest
        points: 0
        after: [tested]
        changed: {of: "pods -A -l added-label=yes,app!=doorman", how: created}
      - id: rules
        points: 2
        after: [guest]
        trial:
          does:
            en: We sent guests with the label banned=yes to default and to a new namespace.
            ko: banned=yes 레이블이 붙은 손님을 default와 새 네임스페이스에 보냈습니다.
          mayFail: true
          steps:
            - kubectl: create namespace terrace
            - wait: *ready
            - wait: 2s
            - kubectl: run banned-guest --image=nginx --labels=banned=yes,visit=banned
            - kubectl: run banned-guest -n terrace --image=nginx --labels=banned=yes,visit=banned
          checks:
            - &banned
              title: {en: The banned guests were turned away, ko: 출입 금지 손님이 거부되었다}
              has: {of: pods -A -l visit=banned, count: 0}
      - id: back
        points: 5
        after: [rules]
        trial:
          does:
            en: We sent the doorman out, tried to let guests into two namespaces (one with his labels), and called him back.
            ko: 문지기를 내보내고 두 네임스페이스에 손님(한 명은 문지기와 같은 레이블)을 보낸 뒤, 문지기를 다시 불렀습니다.
          mayFail: true
          steps:
            - kubectl: create namespace terrace
            - &away {scale: {kind: Deployment, namespace: club, name: doorman, replicas: 0}}
            - wait: 5s
            - kubectl: run early-guest --image=nginx --labels=visit=early
            - kubectl: run disguised-guest -n terrace --image=nginx --labels=visit=early,app=doorman,pod-template-hash=5d8f7c9b6
            - scale: {kind: Deployment, namespace: club, name: doorman, replicas: 1}
            - wait: *ready
            - wait: 2s
            - kubectl: run late-guest --image=nginx
          checks:
            - &unstamped
              title: {en: No guest got in without a stamp, ko: 도장 없이 들어온 손님이 없다}
              has: {of: "pods -A -l visit=early,!added-label", count: 0}
            - runs: deployment/doorman -n club
            - has: {of: pod/late-guest, fields: &stamp {metadata: {labels: {added-label: "yes"}}}}
  - id: your-turn
    setup:
      # Rebuilds the club, whatever state the earlier tasks left it in.
      - kubectl: delete mutatingwebhookconfigurations,validatingwebhookconfigurations --all
      - kubectl: delete deployment,service doorman -n club --ignore-not-found
      - apply: {file: club.yaml}
      - wait: *ready
      - create: {file: webhooks.yaml}
      - patch:
          kind: MutatingWebhookConfiguration
          name: stamps
          patch:
            webhooks:
              - name: hand.club.example
                namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [club]}]}
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: lounge}}}
      - kubectl: delete pods --all -n lounge
      - only: {cause: selector}
        patch: {kind: Service, name: doorman, namespace: club, patch: {spec: {selector: {app: bouncer}}}}
      - only: {cause: port}
        patch: {kind: Service, name: doorman, namespace: club, patch: {spec: {ports: [{port: 443, targetPort: 8443}]}}}
      - only: {cause: authority}
        patch:
          kind: MutatingWebhookConfiguration
          name: stamps
          patch:
            webhooks:
              - name: hand.club.example
                # Another self-signed certificate for doorman.club.svc.
                clientConfig: {caBundle: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJRVENCNktBREFnRUNBZ0VCTUFvR0NDcUdTTTQ5QkFNQ01Ca3hGekFWQmdOVkJBTU1EbVp2Y20xbGNpMWsKYjI5eWJXRnVNQ0FYRFRJd01ERXdNVEF3TURBd01Gb1lEekl4TWpBd01UQXhNREF3TURBd1dqQVpNUmN3RlFZRApWUVFEREE1bWIzSnRaWEl0Wkc5dmNtMWhiakJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCQkxqCjJTdFp3WS81WkRQMmlNQzlrNDJTSDN3Slp5bDJrcUI0amthTFJEcTBPTjMvejM0eGF3WXVXa3ZHeG1CdGZwNksKOVljOUhvQXZuQnRCQ0l4YndLeWpIekFkTUJzR0ExVWRFUVFVTUJLQ0VHUnZiM0p0WVc0dVkyeDFZaTV6ZG1NdwpDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdXRXRzNnNkOG5iVGEvZGpyYktoa0FwQ29MRDZmcVE0d0l1VGRnWUtYCnQwSUNJUUNybWNxTUR1SGJiMXpnMjdrbG9VQ3RxRjZtR0xVd1M1aE12dzZ5SEhQUWt3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=}
      - only: {cause: resource}
        patch:
          kind: MutatingWebhookConfiguration
          name: stamps
          patch:
            webhooks:
              - name: hand.club.example
                rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pod]}]
      - wait: 3s
    checks:
      - id: guest
        points: 0
        changed: {of: pods -n lounge, how: created, to: *stamp}
      - id: strict
        points: 3
        after: [guest]
        trial:
          does:
            en: We sent guests to three namespaces, some of them banned, and some while the doorman was away.
            ko: 세 네임스페이스에 손님을 보냈습니다. 일부는 출입 금지 손님이고, 일부는 문지기가 없을 때 보냈습니다.
          mayFail: true
          steps:
            - kubectl: create namespace terrace
            - wait: *ready
            - wait: 2s
            - kubectl: run ordinary-guest -n lounge --image=nginx
            - kubectl: run banned-guest -n lounge --image=nginx --labels=banned=yes,visit=banned
            - kubectl: run banned-guest --image=nginx --labels=banned=yes,visit=banned
            - kubectl: run banned-guest -n terrace --image=nginx --labels=banned=yes,visit=banned
            - *away
            - wait: 5s
            - kubectl: run early-guest -n lounge --image=nginx --labels=visit=early
            - kubectl: run early-guest --image=nginx --labels=visit=early
            - kubectl: run early-guest -n terrace --image=nginx --labels=visit=early,pod-template-hash=5d8f7c9b6
          checks:
            - has: {of: pod/ordinary-guest -n lounge, fields: *stamp}
            - *banned
            - *unstamped
      - id: stamped
        points: 6
        after: [strict]
        has: pods -l added-label=yes -n lounge
