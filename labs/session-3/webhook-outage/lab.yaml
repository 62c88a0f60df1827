# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: webhook-outage, number: "3.4"}
title: {en: Webhook outage, ko: 웹훅 장애}
minutes: 25
objectives:
  - en: You can find the webhook that prevents a cluster from creating pods.
    ko: 클러스터가 Pod를 만들지 못하게 막는 웹훅을 찾을 수 있습니다.
  - en: You can configure a webhook so that its own outage does not lock it out.
    ko: 웹훅에 장애가 나도 웹훅 자신이 막히지 않도록 설정할 수 있습니다.
cluster: basic
variants:
  cause: {choice: [selector, port, authority, resource]}
submission:
  continues: ["12982563236372018006", "6072624531809013643"]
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
    title: {en: Let guests in, ko: 손님 들여보내기}
    hints:
      - afterFailed: stamped
        en: "`kubectl run` creates a pod. If it says \"failed calling webhook\", you sent the doorman outside too early. Run `labkit reset --task` to start over."
        ko: "Pod는 `kubectl run`으로 만듭니다. failed calling webhook이라고 나오면 문지기를 너무 일찍 내보낸 것입니다. `labkit reset --task`로 다시 시작하세요."
    checks:
      - id: stamped
        title: {en: A guest is inside and has the stamp, ko: 도장을 받은 손님이 안에 있다}
        points: 3
        has: pods -l added-label=yes
  - id: outage
    title: {en: Find the cause of the outage, ko: 막고 있는 설정 찾기}
    hints:
      - afterFailed: locked-out
        en: "Delete the doorman's pod in club, and give the cluster time to replace it. If you have changed a webhook configuration and he came back, undo that change."
        ko: "club에 있는 문지기의 Pod를 지우고, 클러스터가 새로 만들 시간을 주세요. 웹훅 설정을 바꾼 뒤에 문지기가 돌아왔다면 그 변경을 되돌리세요."
      - afterFailed: configuration
        en: "The FailedCreate event names a webhook. Which configuration contains this webhook?"
        ko: "FailedCreate 이벤트에 웹훅의 이름이 나옵니다. 이 웹훅은 어느 설정에 들어 있나요?"
      - afterFailed: configuration
        en: "The last command of the task prints a table. The answer is the first word in the row of that webhook."
        ko: "이 과제의 마지막 명령이 표를 출력합니다. 그 웹훅이 있는 줄의 첫 단어가 답입니다."
    checks:
      - id: locked-out
        title: {en: The doorman cannot get back in, ko: 문지기가 다시 들어오지 못한다}
        points: 1
        eventually: 30s
        event: {reason: FailedCreate, regarding: {kind: ReplicaSet, namespace: club}, messageContains: failed calling webhook}
      - id: configuration
        title: {en: You know which configuration keeps him out, ko: 어느 설정이 문지기를 막는지 안다}
        points: 3
        after: [locked-out]
        answer: {form: {type: choice, options: [house-rules, stamps]}, equals: "'stamps'", penalty: 2}
  - id: recover
    title: {en: Let the doorman in, ko: 문지기 들여보내기}
    hints:
      - afterFailed: tested
        en: "The doorman must be back before you can send him out again. Exclude club from the webhook that keeps him out, and restart his Deployment. Then delete his new pod."
        ko: "문지기를 다시 내보내려면 먼저 돌아와 있어야 합니다. 문지기를 막는 웹훅에서 club을 제외하고 Deployment를 재시작하세요. 그런 다음 새 Pod를 삭제하세요."
      - afterFailed: tested
        en: "A `namespaceSelector` is a label selector. Its `matchExpressions` can use the operator `NotIn`."
        ko: "`namespaceSelector`는 레이블 셀렉터입니다. `matchExpressions`에 `NotIn` 연산자를 쓸 수 있습니다."
      - afterFailed: guest
        en: "Only new pods get a stamp, and only while the doorman is running. If you deleted a configuration, run `labkit undo`."
        ko: "도장은 문지기가 실행 중일 때 새로 만든 Pod만 받습니다. 설정을 지웠다면 `labkit undo`로 되돌리세요."
      - afterFailed: back
        en: "The webhook must skip the namespace club, but apply to every guest elsewhere. Keep `failurePolicy: Fail`: with `Ignore`, guests get in without a stamp while the doorman is away."
        ko: "웹훅은 네임스페이스 club은 건너뛰되 다른 곳의 손님에게는 모두 적용되어야 합니다. `failurePolicy: Fail`은 유지하세요. `Ignore`로 두면 문지기가 없는 동안 손님이 도장 없이 들어옵니다."
      - afterFailed: rules
        en: "The house-rules configuration has nothing to do with the outage. Restore it, or run `labkit reset --task`."
        ko: "설정 house-rules는 이 장애와 관계가 없습니다. 원래대로 되돌리거나 `labkit reset --task`를 실행하세요."
    checks:
      - id: tested
        points: 1
        changed: {of: pods -l app=doorman -n club, how: deleted, through: api}
      - id: guest
        title: {en: A new guest got the stamp, ko: 새 손님이 도장을 받았다}
        points: 0
        after: [tested]
        changed: {of: "pods -A -l added-label=yes,app!=doorman", how: created}
      - id: rules
        title: {en: Banned guests stay out, ko: 출입 금지 손님은 들어오지 못한다}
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
        title: {en: "He comes back on his own, and no guest gets in without a stamp", ko: "문지기가 스스로 돌아오고, 도장 없이 들어오는 손님이 없다"}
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
    title: {en: "Your turn: get the stamps working again", ko: "직접 해 보기: 다시 도장 받기"}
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
    hints:
      - en: "Send a guest to the lounge. Does the API server try to call the doorman at all? If so, how far does the call get?"
        ko: "lounge에 손님을 보내 보세요. API 서버가 문지기를 호출하기는 하나요? 그렇다면 호출이 어디까지 가나요?"
      - en: "Follow the call. The webhook's `rules` select the request, its `clientConfig` names a Service, the Service leads to a port of a pod, and the `caBundle` verifies that pod's certificate."
        ko: "호출을 따라가 보세요. 웹훅의 `rules`가 요청을 고르고, `clientConfig`가 Service를 가리키고, Service가 Pod의 포트로 이어지고, `caBundle`이 그 Pod의 인증서를 검증합니다."
      - en: "No error: compare `resources` with `kubectl api-resources`. Connection refused: compare the Service's selector and `targetPort` with the pod. An x509 error: the `caBundle` must be the `tls.crt` of the Secret doorman. Afterwards, create a new guest."
        ko: "오류가 없다면 `resources`를 `kubectl api-resources`와 비교하세요. connection refused라면 Service의 셀렉터와 `targetPort`를 Pod와 비교하세요. x509 오류라면 `caBundle`이 Secret doorman의 `tls.crt`와 같아야 합니다. 고친 뒤에는 새 손님을 만드세요."
    explanation:
      en: "A running pod is not enough: a rule must match the request, the Service must lead to the pod, and the API server must trust its certificate. `failurePolicy: Fail` reports only the last two failures. If no rule matches, guests get in unchecked, so test a webhook with a real request."
      ko: "Pod가 실행 중인 것만으로는 부족합니다. 규칙이 요청과 일치하고, Service가 Pod로 이어지고, API 서버가 인증서를 신뢰해야 합니다. `failurePolicy: Fail`로 드러나는 것은 뒤의 두 가지뿐이고 규칙이 일치하지 않으면 손님이 그냥 들어오므로, 웹훅은 실제 요청으로 시험해야 합니다."
    checks:
      - id: guest
        title: {en: A guest in the lounge has the stamp, ko: lounge에 도장을 받은 손님이 있다}
        points: 0
        changed: {of: pods -n lounge, how: created, to: *stamp}
      - id: strict
        title: {en: Nobody gets in unchecked, ko: 확인 없이 들어오는 손님이 없다}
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
        title: {en: The stamps are working again, ko: 도장이 다시 제대로 찍힌다}
        points: 6
        after: [strict]
        has: pods -l added-label=yes -n lounge
