# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: charts-and-operators, number: "10.2"}
title: {en: Install a chart and an operator, ko: 차트와 오퍼레이터 설치하기}
minutes: 30
objectives:
  - en: You can install, upgrade and roll back a chart, and say where Helm keeps its history.
    ko: 차트를 설치하고 업그레이드하고 롤백할 수 있고, Helm이 이력을 어디에 보관하는지 말할 수 있습니다.
  - en: You can install an operator, use its kind, and explain how it differs from Helm.
    ko: 오퍼레이터를 설치해서 그 커스텀 리소스를 쓰고, Helm과 어떻게 다른지 설명할 수 있습니다.
cluster:
  preset: standard
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  images:
    cafe/board: {serves: [{port: 8080, paths: {/: {script: 'echo "$TEXT"'}}}]}
  shelf:
    https://charts.cafe.example/board-operator/Chart.yaml: |
      apiVersion: v2
      name: board-operator
      description: An operator for menu boards (this lab's chart)
      version: 1.0.0
      appVersion: "1.0"
    https://charts.cafe.example/board-operator/crds/boards.yaml: |
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata:
        name: boards.cafe.example.com
      spec:
        group: cafe.example.com
        scope: Namespaced
        names: {kind: Board, plural: boards}
        versions:
          - name: v1
            served: true
            storage: true
            subresources: {status: {}}
            additionalPrinterColumns:
              - {name: Text, type: string, jsonPath: .spec.text}
              - {name: Screens, type: integer, jsonPath: .spec.screens}
              - {name: Ready, type: integer, jsonPath: .status.ready}
            schema:
              openAPIV3Schema:
                description: A Board shows a text on the cafe's screens.
                type: object
                required: [spec]
                properties:
                  spec:
                    description: What the board shows, and on how many screens.
                    type: object
                    required: [text]
                    properties:
                      text: {description: The text to show., type: string}
                      screens: {description: The number of screens. Each gets a pod., type: integer, minimum: 0, default: 1}
                  status:
                    type: object
                    properties:
                      ready: {description: The number of pods that are ready., type: integer}
    https://charts.cafe.example/board-operator/files/run.sh: |
      # Prints the namespace and the name of each object that changes.
      changes() {
        while true; do
          kubectl get "$@" -A --watch -o jsonpath='{.metadata.namespace} {.metadata.name}{"\n"}'
          sleep 1
        done
      }

      # Makes the Deployment match its Board, and reports how many pods are ready.
      reconcile() {
        wanted=$(kubectl get board "$2" -n "$1" -o go-template-file=/operator/deployment.tmpl) || return
        echo "$wanted" | kubectl apply --server-side --force-conflicts --field-manager=board-operator -f -
        ready=$(kubectl get deployment "$2" -n "$1" -o jsonpath='{.status.readyReplicas}')
        kubectl patch board "$2" -n "$1" --subresource=status --type=merge -p "{\"status\": {\"ready\": $((ready + 0))}}"
      }

      { changes boards & changes deployments -l board; } | while read -r namespace name; do
        reconcile "$namespace" "$name"
      done
    https://charts.cafe.example/board-operator/files/deployment.tmpl: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: "{{.metadata.name}}"
        namespace: "{{.metadata.namespace}}"
        labels: {board: "{{.metadata.name}}"}
        ownerReferences:
          - {apiVersion: cafe.example.com/v1, kind: Board, name: "{{.metadata.name}}", uid: "{{.metadata.uid}}", controller: true}
      spec:
        replicas: {{.spec.screens}}
        selector:
          matchLabels: {board: "{{.metadata.name}}"}
        template:
          metadata:
            labels: {board: "{{.metadata.name}}"}
          spec:
            containers:
              - name: screen
                image: cafe/board
                env:
                  - name: TEXT
                    value: {{printf "%q" .spec.text}}
    https://charts.cafe.example/board-operator/templates/access.yaml: |
      apiVersion: v1
      kind: ServiceAccount
      metadata:
        name: {{ .Release.Name }}
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata:
        name: {{ .Release.Name }}
      rules:
        - {apiGroups: [cafe.example.com], resources: [boards], verbs: [get, list, watch]}
        - {apiGroups: [cafe.example.com], resources: [boards/status], verbs: [get, patch]}
        - {apiGroups: [apps], resources: [deployments], verbs: [get, list, watch, create, patch]}
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: {{ .Release.Name }}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ .Release.Name }}}
      subjects:
        - {kind: ServiceAccount, name: {{ .Release.Name }}, namespace: {{ .Release.Namespace }}}
    https://charts.cafe.example/board-operator/templates/operator.yaml: |
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: {{ .Release.Name }}
      data:
        run.sh: | {{- .Files.Get "files/run.sh" | nindent 4 }}
        deployment.tmpl: | {{- .Files.Get "files/deployment.tmpl" | nindent 4 }}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: {{ .Release.Name }}
      spec:
        selector:
          matchLabels: {app: {{ .Release.Name }}}
        template:
          metadata:
            labels: {app: {{ .Release.Name }}}
          spec:
            serviceAccountName: {{ .Release.Name }}
            terminationGracePeriodSeconds: 1
            containers:
              - name: operator
                image: bitnami/kubectl
                command: [sh, /operator/run.sh]
                volumeMounts: [{name: operator, mountPath: /operator}]
            volumes:
              - {name: operator, configMap: {name: {{ .Release.Name }}}}
variants:
  namespace: {choice: [events, marketing, terrace]}
  greeting: {choice: [Sign our book, Leave us a note, Tell us what you think]}
setup:
  # The reference solution installs these archives, because lint rejects one that meets the stand-in for a repository.
  - node:
      name: controlplane
      command:
        - |
          mkdir -p /opt/charts && cd /opt/charts
          for chart in 'nginx --version 1.0.0' nginx guestbook board-operator; do
            helm pull $chart --repo https://charts.cafe.example
          done
tasks:
  - id: install
    title: {en: Install a chart, ko: 차트 설치하기}
    hints:
      - afterFailed: installed
        en: "The form is `helm install RELEASE REPOSITORY/CHART`, with --version and --set. To start again, run `helm uninstall web`."
        ko: "`helm install 릴리스 저장소/차트`에 --version과 --set을 붙이세요. 처음부터 다시 하려면 `helm uninstall web`을 실행하세요."
    checks:
      - id: installed
        title: {en: The release web runs two pods from version 1.0.0 of the chart, ko: 릴리스 web이 차트 버전 1.0.0으로 Pod 두 개를 실행한다}
        points: 3
        all:
          - has: "secrets -l owner=helm,name=web,status=deployed"
          - runs: {of: deployment/web-nginx, image: "nginx:1.27.0", pods: 2}
  - id: upgrade
    title: {en: Upgrade the release, ko: 릴리스 업그레이드하기}
    hints:
      - afterFailed: upgraded
        en: "`helm get values web` shows the values of the current revision. Upgrade again with --version 1.1.0, and pass both values."
        ko: "현재 리비전의 값은 `helm get values web`으로 볼 수 있습니다. --version 1.1.0과 두 값을 모두 넘겨서 다시 업그레이드하세요."
    checks:
      - id: upgraded
        title: {en: "It has version 1.1.0, a NodePort Service, and still two pods", ko: 버전이 1.1.0이고 Service가 NodePort이며 Pod는 여전히 두 개다}
        points: 3
        all: &upgraded
          - has: {of: deployment/web-nginx, fields: {metadata: {labels: {helm.sh/chart: nginx-1.1.0}}}}
          - runs: {of: deployment/web-nginx, image: "nginx:1.28.0", pods: 2}
          - has: {of: service/web-nginx, fields: {spec: {type: NodePort}}}
  - id: rollback
    title: {en: Roll back, ko: 롤백하기}
    hints:
      - afterFailed: broken
        en: "First run the upgrade that sets image.tag=1.82."
        ko: "먼저 image.tag=1.82를 지정하는 업그레이드를 실행하세요."
      - afterFailed: back
        en: "`helm history web` lists the revisions, and `helm get values web --revision NUMBER` shows the values of one. Roll back to the last one without the tag."
        ko: "리비전 목록은 `helm history web`으로, 각 리비전의 값은 `helm get values web --revision 번호`로 봅니다. 태그가 없는 마지막 리비전으로 롤백하세요."
      - afterFailed: recorded
        en: "kubectl changes the Deployment, but not Helm's record, so the wrong tag would return. Use `helm rollback`."
        ko: "kubectl은 Deployment만 바꾸고 Helm의 기록은 바꾸지 않으므로 잘못된 태그가 되돌아옵니다. `helm rollback`을 쓰세요."
    checks:
      - id: broken
        title: {en: An upgrade has set the tag 1.82, ko: 업그레이드로 태그를 1.82로 바꿨다}
        points: 1
        changed: {of: deployment/web-nginx, to: {spec: {template: {spec: {containers: [{image: "nginx:1.82"}]}}}}}
      - id: back
        title: {en: The web server is as it was before that upgrade, ko: 웹 서버가 그 업그레이드 전의 상태다}
        points: 1
        after: [broken]
        all: *upgraded
      - id: recorded
        title: {en: Helm's current revision agrees, ko: Helm의 현재 리비전도 그 상태다}
        points: 2
        after: [back]
        trial:
          does: {en: We asked Helm for the manifest of the release., ko: Helm에서 릴리스의 매니페스트를 조회해 보았습니다.}
          steps:
            - node: {name: controlplane, command: ["helm get manifest web > /tmp/manifest"]}
          checks:
            - title: {en: "The manifest has the image nginx:1.28.0", ko: "매니페스트의 이미지가 nginx:1.28.0이다"}
              exec: {in: node/controlplane, command: "grep image: /tmp/manifest", output: {contains: "nginx:1.28.0"}}
  - id: operator
    title: {en: Install an operator, ko: 오퍼레이터 설치하기}
    hints:
      - afterFailed: runs
        en: "Name the release boards, and pass `-n operators --create-namespace`."
        ko: "릴리스의 이름을 boards로 하고 `-n operators --create-namespace`를 붙이세요."
      - afterFailed: board
        en: "`kubectl explain board.spec` lists the fields, and the apiVersion is cafe.example.com/v1. Create the Board in the namespace default."
        ko: "필드는 `kubectl explain board.spec`에 나오고, apiVersion은 cafe.example.com/v1입니다. Board는 default 네임스페이스에 만드세요."
    checks:
      - id: runs
        title: {en: The release boards runs the operator in the namespace operators, ko: 릴리스 boards의 오퍼레이터가 operators 네임스페이스에서 실행된다}
        points: 2
        all:
          - has: "secrets -n operators -l owner=helm,name=boards,status=deployed"
          - has: crd/boards.cafe.example.com
          - runs: deployment/boards -n operators
      - id: board
        title: {en: The operator runs a pod for the Board counter, ko: 오퍼레이터가 Board counter의 Pod를 실행한다}
        points: 2
        after: [runs]
        all:
          - has: {of: Board/counter, fields: {spec: {text: Fresh scones}, status: {ready: {$atLeast: 1}}}}
          - runs: {of: deployment/counter, env: {TEXT: Fresh scones}}
  - id: reconcile
    title: {en: See who keeps watch, ko: 누가 계속 지켜보는지 확인하기}
    hints:
      - afterFailed: three
        en: "The operator takes the number from the Board. Change `screens` with `kubectl edit board counter`."
        ko: "오퍼레이터는 개수를 Board에서 읽습니다. `kubectl edit board counter`로 `screens`를 바꾸세요."
    checks:
      - id: three
        title: {en: "The Board counter has three screens, and all are ready", ko: Board counter의 화면이 세 개이고 모두 준비되어 있다}
        points: 2
        all:
          - has: {of: Board/counter, fields: {spec: {screens: 3}, status: {ready: 3}}}
          - runs: {of: deployment/counter, pods: 3}
  - id: your-turn
    title: {en: "Your turn: recover lost values", ko: "직접 해 보기: 사라진 값 되찾기"}
    setup:
      - node:
          name: controlplane
          command:
            - |
              chart='/opt/charts/guestbook-1.0.0.tgz -n ${namespace}'
              helm install guests $chart --create-namespace --set greeting=Test &&
              helm upgrade guests $chart --set 'greeting=${greeting},redis.enabled=false' &&
              helm upgrade guests $chart --set replicaCount=3
    hints:
      - afterFailed: restored
        en: "`helm list -A` finds the release. Every other command needs its namespace. Compare `helm get values --revision NUMBER` for its revisions."
        ko: "릴리스는 `helm list -A`로 찾습니다. 다른 명령에는 모두 그 네임스페이스를 지정해야 합니다. 리비전마다 `helm get values --revision 번호`를 비교하세요."
      - untilPassed: restored
        en: "A rollback alone also takes back the three pods. Save the old values with `-o yaml`, and upgrade with that file and replicaCount=3."
        ko: "롤백만 하면 Pod 세 개도 함께 취소됩니다. 예전 값을 `-o yaml`로 저장하고, 그 파일과 replicaCount=3으로 업그레이드하세요."
      - afterFailed: recorded
        en: "Helm does not know about changes that you make with kubectl. Pass all values to `helm upgrade`."
        ko: "kubectl로 바꾼 내용은 Helm이 알지 못합니다. 모든 값을 `helm upgrade`에 넘기세요."
    explanation:
      en: "The last upgrade passed only replicaCount, so the other values returned to the chart's defaults. The Secret of revision 2 still had them."
      ko: "마지막 업그레이드가 replicaCount만 넘겨서 나머지 값이 차트의 기본값으로 돌아갔습니다. 그 값은 리비전 2의 Secret에 남아 있었습니다."
    checks:
      - id: restored
        title: {en: "The guestbook has its earlier settings, and three pods", ko: 방명록이 예전 설정으로 돌아왔고 Pod는 세 개다}
        points: 4
        all:
          - has: {of: "configmap/guests-page -n ${namespace}", fields: {data: {index.html: {$contains: "${greeting}"}}}}
          - gone: "deployment/guests-redis -n ${namespace}"
          - runs: {of: "deployment/guests-web -n ${namespace}", pods: 3}
      - id: recorded
        title: {en: Helm's current revision has all these values, ko: Helm의 현재 리비전에 이 값이 모두 있다}
        points: 2
        after: [restored]
        trial:
          does: {en: We asked Helm for the values of the release., ko: Helm에서 릴리스의 값을 조회해 보았습니다.}
          steps:
            - node: {name: controlplane, command: ["helm get values guests -n ${namespace} > /tmp/values"]}
          checks:
            - title: {en: "They have the earlier settings, and three replicas", ko: 예전 설정과 레플리카 세 개가 들어 있다}
              exec: {in: node/controlplane, command: cat /tmp/values, output: {matches: "(?s)${greeting}.*enabled: false.*replicaCount: \"?3"}}
