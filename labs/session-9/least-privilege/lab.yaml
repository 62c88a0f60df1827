# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: least-privilege, number: "9.5"}
title: {en: Give an application only what it needs, ko: 애플리케이션에 꼭 필요한 것만 주기}
minutes: 25
picture: application
objectives:
  - en: You can create a Secret, give it to a container, and explain what it does not protect.
    ko: Secret을 만들어 컨테이너에 전달하고, Secret이 보호하지 못하는 것을 설명할 수 있습니다.
  - en: You can run a container without root, capabilities or a writable image.
    ko: root 사용자와 capability 없이, 읽기 전용 파일 시스템으로 컨테이너를 실행할 수 있습니다.
  - en: You can limit a namespace with a ResourceQuota, and supply defaults with a LimitRange.
    ko: ResourceQuota로 네임스페이스의 사용량을 제한하고, LimitRange로 기본값을 줄 수 있습니다.
cluster:
  preset: basic
  nodes: {count: 1}
  images:
    cafe/till:
      user: 0
      logs: [opening the till]
      writes: [{path: /var/cache/till, error: "fatal: cannot write to /var/cache/till"}]
    cafe/receipts:
      user: 0
      logs: [printing receipts]
      needs: [{variables: [TOKEN], error: "fatal: the variable TOKEN is not set"}]
variants:
  password: {choice: [arabica, robusta, liberica, excelsa]}
  admission: {choice: [quota, maximum, capability]}
  start: {choice: [key, user]}
setup:
  - apply: {file: till.yaml}
  - kubectl: create secret generic supplier --from-literal=password=${password}
  - kubectl: rollout status deployment till
tasks:
  - id: secret
    title: {en: Move the key into a Secret, ko: 키를 Secret으로 옮기기}
    hints:
      - afterFailed: stored
        en: "The option is `--from-literal=key=mocha-4711`. To correct a Secret, delete it and create it again."
        ko: "옵션은 `--from-literal=key=mocha-4711`입니다. Secret을 고치려면 삭제하고 다시 만드세요."
      - afterFailed: mounted
        en: "The pod needs an entry under volumes, and the container one under volumeMounts with the same name. `kubectl set env deployment till PAYMENT_KEY-` removes the variable."
        ko: "Pod의 volumes와 컨테이너의 volumeMounts에 이름이 같은 항목이 하나씩 필요합니다. 환경 변수는 `kubectl set env deployment till PAYMENT_KEY-`로 지웁니다."
      - afterFailed: password
        en: "Print .data.password with `-o jsonpath`, and pass it to `base64 -d`."
        ko: "`-o jsonpath`로 .data.password를 출력해서 `base64 -d`에 넘기세요."
    checks:
      - id: stored
        title: {en: The Secret payment holds the new key, ko: Secret payment에 새 키가 있다}
        points: 1
        has: {of: secret/payment, fields: {data: {key: bW9jaGEtNDcxMQ==}}}
      - id: mounted
        title: {en: "The till has it in /etc/payment/key, and no variable PAYMENT_KEY", ko: "till의 /etc/payment/key에 그 키가 있고, 환경 변수 PAYMENT_KEY는 없다"}
        points: 3
        after: [stored]
        all:
          - runs: {of: deployment/till, image: cafe/till, uses: secret/payment}
          - exec: {in: deployment/till, command: cat /etc/payment/key, output: {equals: mocha-4711}}
          - exec: {in: deployment/till, command: printenv PAYMENT_KEY, exitCode: 1}
      - id: password
        title: {en: You know the supplier's password, ko: 납품업체의 비밀번호를 안다}
        points: 1
        answer: {form: {type: text, shape: word}, equals: "'${password}'"}
  - id: user
    title: {en: Give up root, ko: root 내려놓기}
    hints:
      - afterFailed: user
        en: "Set runAsUser in the securityContext. If the new pod crashes, read its log, and mount a volume with `emptyDir: {}` at the path that it names."
        ko: "securityContext에 runAsUser를 설정하세요. 새 Pod가 죽는다면 로그를 읽고, 거기 나온 경로에 `emptyDir: {}` 볼륨을 마운트하세요."
      - afterFailed: confined
        en: "capabilities, allowPrivilegeEscalation and readOnlyRootFilesystem exist only in the securityContext of a container, not in that of the pod."
        ko: "capabilities, allowPrivilegeEscalation, readOnlyRootFilesystem은 Pod가 아니라 컨테이너의 securityContext에만 있습니다."
    checks:
      - id: user
        title: {en: The till runs as user 1000, ko: till이 사용자 1000으로 실행된다}
        points: 3
        all:
          - runs: {of: deployment/till, image: cafe/till, container: {command: null, args: null}}
          - exec: {in: deployment/till, command: id -u, output: {equals: "1000"}}
      - id: confined
        title: {en: "It has no capabilities, cannot gain any, and cannot change its image's files", ko: "capability가 없고, 새로 얻을 수도 없으며, 이미지의 파일을 바꿀 수 없다"}
        points: 3
        after: [user]
        all:
          - exec: {in: deployment/till, command: grep CapBnd /proc/1/status, output: {contains: "0000000000000000"}}
          - runs: {of: deployment/till, container: {securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true}}}
  - id: budget
    title: {en: Set a budget, ko: 사용량 제한하기}
    hints:
      - afterFailed: quota
        en: "`kubectl create quota NAME --hard=RESOURCE=AMOUNT`, where the resource is requests.memory."
        ko: "`kubectl create quota 이름 --hard=리소스=양`에서 리소스는 requests.memory입니다."
      - afterFailed: defaults
        en: "In a LimitRange, defaultRequest is the request, and default is the limit. They apply only to new pods, so create report afterwards."
        ko: "LimitRange에서 defaultRequest는 요청량이고 default는 제한입니다. 새 Pod에만 적용되므로 report는 그다음에 만드세요."
    checks:
      - id: quota
        title: {en: The quota budget allows requests for 256Mi of memory, ko: 쿼터 budget이 메모리 요청량을 256Mi까지 허용한다}
        points: 1
        has: {of: resourcequota/budget, fields: {spec: {hard: {requests.memory: 256Mi}, scopes: null, scopeSelector: null}}}
      - id: defaults
        title: {en: A new container gets a request of 64Mi and a limit of 128Mi, ko: 새 컨테이너가 요청량 64Mi와 제한 128Mi를 받는다}
        points: 2
        has:
          of: limitranges
          fields: {spec: {limits: [{type: Container, defaultRequest: {memory: 64Mi}, default: {memory: 128Mi}}]}}
          count: {atLeast: 1}
      - id: report
        title: {en: The pod report runs with these values, ko: Pod report가 그 값으로 실행된다}
        points: 1
        after: [quota, defaults]
        runs: {of: pod/report, image: nginx, container: {resources: {requests: {memory: 64Mi}, limits: {memory: 128Mi}}}}
  - id: your-turn
    title: {en: "Your turn: print receipts within the rules", ko: "직접 해 보기: 규칙을 지키며 영수증 출력하기"}
    setup:
      - apply: {file: receipts.yaml}
      # The annotation would show the manifest without the mistakes.
      - kubectl: annotate deployment receipts -n counter kubectl.kubernetes.io/last-applied-configuration-
      - {only: {admission: quota}, kubectl: "set resources deployment receipts -n counter --requests=memory=320Mi --limits=memory=320Mi"}
      - {only: {admission: maximum}, kubectl: "set resources deployment receipts -n counter --limits=memory=2Gi"}
      - only: {admission: capability}
        patch:
          kind: Deployment
          name: receipts
          namespace: counter
          patch: {spec: {template: {spec: {containers: [{name: receipts, securityContext: {capabilities: {add: [NET_RAW]}}}]}}}}
      - only: {start: key}
        patch:
          kind: Deployment
          name: receipts
          namespace: counter
          patch: {spec: {template: {spec: {containers: [{name: receipts, env: [{name: TOKEN, valueFrom: {secretKeyRef: {key: TOKEN}}}]}]}}}}
      - only: {start: user}
        patch: {kind: Deployment, name: receipts, namespace: counter, patch: {spec: {template: {spec: {securityContext: {runAsUser: null}}}}}}
      - kubectl: scale deployment receipts -n counter --replicas=2
      - wait: 3s
    hints:
      - afterFailed: admitted
        en: "A controller creates these pods, so it gets the API server's refusal. Look for FailedCreate in `kubectl events -n counter`."
        ko: "이 Pod는 컨트롤러가 만들므로 API 서버의 거부도 컨트롤러가 받습니다. `kubectl events -n counter`에서 FailedCreate를 찾으세요."
      - untilPassed: admitted
        en: "The message names the rule. Make the pod template fit it: ask for less memory with `kubectl set resources`, or remove the added capability."
        ko: "메시지에 어느 규칙인지 나옵니다. Pod 템플릿을 그 규칙에 맞추세요. `kubectl set resources`로 메모리를 줄이거나, 추가된 capability를 지우면 됩니다."
      - afterFailed: runs
        en: "Now the kubelet objects, and `kubectl describe pods -n counter` says why. Compare the template with the keys of the Secret, and look at the user that it runs as."
        ko: "이번에는 kubelet이 거부합니다. 이유는 `kubectl describe pods -n counter`에 나옵니다. 템플릿을 Secret의 키와 비교하고, 어느 사용자로 실행되는지도 보세요."
    explanation:
      en: "Two components said no. The API server refused to store the pods, and told their ReplicaSet. The kubelet refused to start the containers, and reported that on the pods."
      ko: "컴포넌트 두 개가 거부했습니다. API 서버는 Pod 저장을 거부하고 ReplicaSet에 알렸습니다. kubelet은 컨테이너 시작을 거부하고 Pod에 그 사실을 남겼습니다."
    mayChange: [deployment/receipts -n counter, secret/printer -n counter]
    checks:
      - id: admitted
        points: 3
        pods: {of: deployment/receipts -n counter, image: cafe/receipts, count: {atLeast: 2}}
      - id: runs
        title: {en: Both run with the token from the Secret printer, ko: 두 Pod가 Secret printer의 토큰으로 실행된다}
        points: 4
        after: [admitted]
        runs: {of: deployment/receipts -n counter, pods: 2, uses: secret/printer, env: {TOKEN: paper-0815}, container: {command: null, args: null}}
