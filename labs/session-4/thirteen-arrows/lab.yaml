# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: thirteen-arrows, number: "4.1"}
title: {en: The 13 arrows of a Deployment, ko: Deployment 시퀀스 13단계}
minutes: 25
objectives:
  - en: You can name the component that makes each change between kubectl create deployment and a running pod.
    ko: kubectl create deployment부터 Pod가 실행될 때까지 각 변경을 어느 컴포넌트가 하는지 말할 수 있습니다.
  - en: You can say which connections a controller needs, and find the step at which a Deployment has stopped.
    ko: 컨트롤러에 어떤 연결이 필요한지 말하고, Deployment가 어느 단계에서 멈췄는지 찾을 수 있습니다.
  - en: You can tell from status.observedGeneration whether a status reflects the current spec.
    ko: status.observedGeneration을 보고 status가 현재 spec에 대한 것인지 판단할 수 있습니다.
cluster: basic
variants:
  # The first change that is missing for each Deployment of the last task.
  cart: {choice: [3, 7]}
  mail: {choice: [5, 9]}
submission:
  continues: ["17196860246197551846", "9468846450112648038"]
setup:
  # Wait until all components are active and watching.
  - wait: 3s
tasks:
  - id: follow
    title: {en: Create a Deployment without direct connections, ko: 직접 연결 없이 Deployment 만들기}
    hints:
      - afterFailed: available
        en: "The Deployment must be named web, and its pod needs a few seconds to start."
        ko: "Deployment의 이름은 web이어야 하고, Pod가 시작되려면 몇 초 걸립니다."
      - afterFailed: actors
        en: "Each line of the timeline is one change. The name in parentheses at the end of the line shows who made the change."
        ko: "타임라인의 각 줄이 변경 하나입니다. 줄 끝의 괄호 안에 누가 바꾸었는지 나옵니다."
      - afterFailed: actors
        en: "Give six names, separated by commas. For arrows 11 and 13, look at the last two lines: two names occur twice."
        ko: "이름 여섯 개를 쉼표로 구분해 쓰세요. 11번과 13번 화살표는 마지막 두 줄에 있고, 두 번 나오는 이름이 둘 있습니다."
      - afterFailed: direct
        en: "Does `labkit timeline` show any message from a controller to the scheduler, or from the scheduler to a kubelet?"
        ko: "labkit timeline에 컨트롤러에서 스케줄러로, 또는 스케줄러에서 kubelet으로 바로 가는 줄이 있나요?"
    checks:
      - id: all-cut
        title: {en: You cut all the connections, ko: 연결을 모두 끊었다}
        points: 0
        cel: "['controllerManager', 'scheduler', 'kubelet'].all(name, faults.exists(id, faults[id].target.contains(name)))"
        says:
          - {en: No partition includes all these components., ko: 이 컴포넌트를 모두 포함하는 파티션이 없습니다.}
      - id: apart
        points: 0
        after: [all-cut]
        changed: {of: deployment/web, how: created, while: {fault: partition, on: controllerManager}}
        hint:
          en: If web already exists, delete it and create it again.
          ko: web이 이미 있다면 지우고 다시 만드세요.
      - id: available
        points: 1
        after: [apart]
        runs: {of: deployment/web, image: nginx}
      - id: arrows
        title: {en: "All 13 arrows occurred in the right order", ko: "화살표 13개가 순서대로 모두 그려졌다"}
        points: 2
        after: [available]
        trace:
          order:
            # No method is given, because a server-side apply creates with PATCH.
            - {to: apiServer/0, text: /namespaces/default/deployments}
            - {from: apiServer/0, to: controllerManager/0, kind: ADDED, text: deployments.apps default/web}
            - {from: controllerManager/0, kind: POST, text: /replicasets (deployment-controller)}
            - {from: apiServer/0, to: controllerManager/0, kind: ADDED, text: replicasets.apps default/web}
            - {from: controllerManager/0, kind: POST, text: /pods (replicaset-controller)}
            - {from: apiServer/0, to: scheduler/0, kind: ADDED, text: pods default/web}
            - {from: scheduler/0, kind: POST, text: /binding}
            - {from: apiServer/0, text: pods default/web}
            - {kind: PATCH, text: /status (kubelet)}
            - {from: apiServer/0, to: controllerManager/0, kind: MODIFIED, text: pods default/web}
            - {from: controllerManager/0, kind: PUT, text: /status (replicaset-controller)}
            - {from: apiServer/0, to: controllerManager/0, kind: MODIFIED, text: replicasets.apps default/web}
            - {from: controllerManager/0, kind: PUT, text: /deployments/web/status (deployment-controller)}
      - id: actors
        title: {en: You named the component that makes each change, ko: 각 변경을 누가 하는지 맞혔다}
        points: 6
        after: [available]
        answer:
          form:
            type: list
            of: component
            options: [deployment-controller, kube-apiserver, kubectl, kubelet, replicaset-controller, scheduler]
            length: 6
          equals: "['deployment-controller', 'replicaset-controller', 'scheduler', 'kubelet', 'replicaset-controller', 'deployment-controller']"
      - id: direct
        title: {en: You counted the arrows that bypass the API server, ko: API 서버를 거치지 않는 화살표의 수를 맞혔다}
        points: 2
        after: [available]
        answer: {form: {type: number}, equals: "0", penalty: 1, freeTries: 1}
  - id: cut
    title: {en: Cut a connection that is in use, ko: 실제로 쓰이는 화살표 끊기}
    hints:
      - afterFailed: unseen
        en: "The controller manager must not see the change, so cut its connection before you scale. If it has already seen 3 replicas, scale to another number while the connection is cut, and then back to 3."
        ko: "컨트롤러 매니저가 변경을 알면 안 되므로 연결을 먼저 끊고 나서 scale하세요. 이미 3을 보았다면, 연결이 끊긴 동안 다른 수로 바꾸었다가 다시 3으로 바꾸세요."
    checks:
      - id: deaf
        title: {en: "The controller manager is cut off from the API server", ko: "컨트롤러 매니저와 API 서버 사이의 연결이 끊겨 있다"}
        points: 0
        cel: faults.exists(id, faults[id].healedAt == null && faults[id].target.matches('api.*[|].*controller|controller.*[|].*api'))
        says:
          - {en: No partition separates the two., ko: 둘을 갈라놓는 파티션이 없습니다.}
      - id: unseen
        title: {en: "The Deployment specifies 3 replicas, and its controller has not seen the change", ko: "Deployment는 레플리카 3개를 원하지만 컨트롤러는 모른다"}
        points: 2
        after: [deaf]
        always: 2s
        all:
          - has: {of: deployment/web, fields: {spec: {replicas: 3}}}
          - cel: web.status.observedGeneration < web.metadata.generation
            objects: {web: deployment/web}
            says:
              - en: "The Deployment controller has already seen the change."
                ko: "Deployment 컨트롤러가 이미 변경을 보았습니다."
  - id: heal
    title: {en: Find the gap and close it, ko: 빠진 곳을 찾아 다시 연결하기}
    hints:
      - afterFailed: missing
        en: "Go through the table from the top. Which arrow is the first to use the connection that you cut?"
        ko: "표를 위에서부터 살펴보세요. 방금 끊은 연결을 처음으로 지나는 화살표는 어느 것인가요?"
      - afterFailed: caught-up
        en: "After you heal the fault, advance the clock by one minute. The controller manager has lost its Lease, and has to acquire it again."
        ko: "장애를 복구한 뒤 시계를 1분 앞으로 돌리세요. 컨트롤러 매니저는 그동안 잃은 Lease를 다시 얻어야 합니다."
    checks:
      - id: missing
        title: {en: You found the missing arrow, ko: 빠진 화살표를 찾았다}
        points: 1
        answer: {form: {type: number}, equals: "2", penalty: 1, freeTries: 1}
      - id: caught-up
        points: 1
        # If the cut also interrupts the watch on the nodes' leases, the nodes are NotReady until their next report.
        eventually: 6m
        runs: {of: deployment/web, pods: {atLeast: 3}}
  - id: your-turn
    title: {en: "Your turn: two Deployments that never start", ko: "직접 해 보기: 시작되지 않는 Deployment 두 개"}
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: store}}}
      - apply:
          namespace: store
          manifest:
            - {apiVersion: v1, kind: ServiceAccount, metadata: {name: mail}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: mail}, data: {RELAY: smtp.example}}
      - only: {cart: 3}
        apply:
          manifest:
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: cart, namespace: store}
            spec:
              replicas: 2
              paused: true
              selector: {matchLabels: {app: cart}}
              template:
                metadata: {labels: {app: cart}}
                spec:
                  containers: [{name: cart, image: "nginx:1.27"}]
      - only: {cart: 7}
        apply:
          manifest:
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: cart, namespace: store}
            spec:
              replicas: 2
              selector: {matchLabels: {app: cart}}
              template:
                metadata: {labels: {app: cart}}
                spec:
                  schedulerName: batch-scheduler
                  containers: [{name: cart, image: "nginx:1.27"}]
      - only: {mail: 5}
        apply:
          manifest:
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: mail, namespace: store}
            spec:
              replicas: 2
              selector: {matchLabels: {app: mail}}
              template:
                metadata: {labels: {app: mail}}
                spec:
                  serviceAccountName: mailer
                  containers: [{name: mail, image: "nginx:1.27", envFrom: [{configMapRef: {name: mail}}]}]
      - only: {mail: 9}
        apply:
          manifest:
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: mail, namespace: store}
            spec:
              replicas: 2
              selector: {matchLabels: {app: mail}}
              template:
                metadata: {labels: {app: mail}}
                spec:
                  serviceAccountName: mail
                  containers: [{name: mail, image: "nginx:1.27", envFrom: [{configMapRef: {name: mailer}}]}]
      - wait: 30s
    hints:
      - en: "Follow each Deployment down the table. Is there a ReplicaSet? Are there pods? Do they have a node? Are they running?"
        ko: "Deployment마다 표를 따라 내려가 보세요. ReplicaSet이 있나요? Pod는요? 노드는 정해졌나요? 실행 중인가요?"
      - en: "Run `kubectl describe` on the last object that exists. A component that tried and failed leaves an event. If there is none, look in the YAML for a field that tells the component not to act."
        ko: "마지막으로 만들어진 오브젝트를 `kubectl describe`로 보세요. 시도했다가 실패한 컴포넌트는 이벤트를 남깁니다. 이벤트가 없다면 그 컴포넌트가 손대지 않게 만드는 필드를 YAML에서 찾으세요."
      - en: "Use `kubectl edit deployment -n store`. In cart, look at `paused` and `schedulerName`. In mail, compare the names with `kubectl get serviceaccounts,configmaps -n store`. If you create a missing object instead, the next retry can take minutes: `labkit clock +17m`."
        ko: "`kubectl edit deployment -n store`로 고치세요. cart에서는 `paused`와 `schedulerName`을 보고, mail에서는 참조하는 이름을 `kubectl get serviceaccounts,configmaps -n store`와 비교하세요. 없는 오브젝트를 새로 만들었다면 다음 재시도까지 몇 분 걸릴 수 있습니다: `labkit clock +17m`"
    explanation:
      en: "cart stopped before arrow ${cart}, and mail before arrow ${mail}. For mail, a component tried, failed and reported an event. For cart, nothing failed: the spec told the next component to leave the object alone, so the missing change was your main clue."
      ko: "cart는 ${cart}번, mail은 ${mail}번 화살표 앞에서 멈췄습니다. mail에서는 컴포넌트가 시도했다가 실패해서 이벤트를 남겼습니다. cart에서는 실패한 것이 없습니다. 다음 컴포넌트가 spec을 보고 손대지 않았으므로, 일어나지 않은 변경이 곧 단서였습니다."
    checks:
      - id: stopped
        title: {en: "You found where each Deployment stopped", ko: "각 Deployment가 어디서 멈췄는지 찾았다"}
        points: 4
        answer:
          form: {type: list, of: number, forEach: [cart, mail]}
          equals: "[${cart}, ${mail}]"
          penalty: 2
          freeTries: 1
      - id: cart
        title: {en: "cart has two ready nginx pods, and the components do all the work", ko: "cart에 준비된 nginx Pod가 두 개 있고, 모든 단계를 컴포넌트가 처리한다"}
        points: 3
        of: deployment/cart -n store
        all:
          - runs: {image: nginx, pods: {atLeast: 2}}
          - has: &no-bypass
              fields: {spec: {paused: false, template: {spec: {schedulerName: default-scheduler, nodeName: null}}}}
      - id: mail
        title: {en: "mail has two ready nginx pods, and can replace them", ko: "mail에 준비된 nginx Pod가 두 개 있고, Pod를 스스로 다시 만들 수 있다"}
        points: 1
        of: deployment/mail -n store
        all:
          - runs: {image: nginx, pods: {atLeast: 2}}
          - has: *no-bypass
          - when: [replacePods]
            runs: {pods: {atLeast: 2}}
      - id: configured
        title: {en: "The mail pods have their settings", ko: "mail의 Pod에 설정이 들어 있다"}
        points: 2
        after: [mail]
        pods: {of: deployment/mail -n store, env: {RELAY: smtp.example}}
