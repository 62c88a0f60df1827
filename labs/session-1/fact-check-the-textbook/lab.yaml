# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: fact-check-the-textbook, number: "1.5"}
title: {en: Fact-check the textbook, ko: 교재의 오류 찾기}
minutes: 30
objectives:
  - en: You can tell which program an error message comes from.
    ko: 오류 메시지가 어느 프로그램에서 나왔는지 구별할 수 있습니다.
  - en: You can fix a command from a book, a blog or a chatbot when it fails on your cluster.
    ko: 교재나 블로그, 챗봇에서 가져온 명령이 실패할 때 고쳐 쓸 수 있습니다.
cluster:
  preset: basic
  controlPlane: {}
  nodes: {count: 1}
variants:
  page: {choice: [variable, prefix, dots]}
  replicas: {integer: [2, 4]}
  build: {integer: [10000, 99999]}
submission:
  continues: ["13708446031045341730", "1629018044362867412"]
setup:
  # A network plugin keeps its settings in the same etcd.
  - etcdctl: 'put /coreos.com/network/config {"Network":"10.244.0.0/16"}'
  # The scheduler crashes three times. After the third crash it has not become the leader again, so only two transitions are
  # counted.
  - wait: 5s
  - fault: {id: first, kill: scheduler/0}
  - wait: 40s
  - fault: {id: second, kill: scheduler/0}
  - wait: 12s
  - fault: {id: third, kill: scheduler/0}
  - wait: 90s
tasks:
  - id: shell
    title: {en: Print the version, ko: 버전 출력하기}
    hints:
      - afterFailed: stopped
        en: "The message begins with the name of the program that wrote it."
        ko: "메시지는 그것을 출력한 프로그램의 이름으로 시작합니다."
      - untilPassed: stopped
        en: "Which program runs `export`? Did etcdctl run at all?"
        ko: "`export`는 어느 프로그램이 실행하나요? etcdctl이 시작되기는 했나요?"
    explanation:
      en: "`export` expects variable names, and `./etcdctl` is not one, so etcdctl never ran. To set a variable for one command, omit `export`: `ETCDCTL_API=3 etcdctl version`."
      ko: "`export` 뒤에는 변수 이름이 와야 하는데 `./etcdctl`은 변수 이름이 아니므로 etcdctl은 시작되지도 않았습니다. 명령 하나에만 변수를 주려면 `export`를 빼세요: `ETCDCTL_API=3 etcdctl version`"
    checks:
      - id: stopped
        title: {en: You know which program rejected the first command, ko: 첫 번째 명령을 누가 막았는지 안다}
        points: 4
        answer:
          form:
            type: choice
            options: [shell, kubectl, server, etcd]
            aliases: {shell: [bash, dash, fish, sh, zsh, 셸, 쉘], server: [API server, kube-apiserver, 서버, API 서버]}
          equals: "'shell'"
          penalty: 2
  - id: kubectl
    title: {en: List the keys, ko: 키 나열하기}
    hints:
      - afterFailed: key
        en: "`grep -v ^/registry` filters out the Kubernetes objects. If you see compact_rev_key, ignore it: it belongs to the API server."
        ko: "`grep -v ^/registry`로 쿠버네티스 오브젝트를 걸러 내세요. compact_rev_key가 보이면 API 서버의 키이니 무시하세요."
      - untilPassed: key
        en: "The key belongs to a network plugin. Answer with the whole key, including the first slash."
        ko: "네트워크 플러그인의 키입니다. 맨 앞의 /까지 포함해서 키 전체를 답하세요."
    checks:
      - id: key
        title: {en: You found the key that does not belong to Kubernetes, ko: 쿠버네티스의 것이 아닌 키를 찾았다}
        points: 4
        answer: {form: {type: text, shape: key}, equals: "'/coreos.com/network/config'"}
  - id: method
    title: {en: Create a service, ko: Service 만들기}
    hints:
      - afterFailed: shop
        en: "A service belongs to a namespace, so the path must include the namespace. `kubectl get services -v=6` shows the path that kubectl uses."
        ko: "Service는 네임스페이스 안에 있으므로 경로에도 네임스페이스가 있어야 합니다. kubectl get services -v=6을 실행하면 kubectl이 쓰는 경로가 나옵니다."
      - untilPassed: shop
        en: "The path that lists the services of one namespace also accepts a POST. To see the whole command, run `labkit task --commands`."
        ko: "한 네임스페이스의 Service를 나열하는 경로는 POST도 받습니다. 전체 명령은 `labkit task --commands`로 볼 수 있습니다."
    checks:
      - id: shop
        title: {en: The shop service exists, ko: Service shop이 있다}
        points: 4
        has: {of: service/shop, fields: {spec: {ports: [{port: 80}]}}}
  - id: moved
    title: {en: Find the leader, ko: 리더 찾기}
    hints:
      - afterFailed: changes
        en: "Run `kubectl get lease kube-scheduler -n kube-system -o yaml`. Which field counts the changes?"
        ko: "kubectl get lease kube-scheduler -n kube-system -o yaml을 실행하세요. 리더가 바뀐 횟수는 어느 필드에 있나요?"
      - untilPassed: changes
        en: "The field is leaseTransitions. It differs from the number of restarts, because a restarted scheduler first has to become the leader."
        ko: "leaseTransitions 필드입니다. 재시작 횟수와는 다릅니다. 재시작한 스케줄러는 먼저 리더가 되어야 합니다."
    checks:
      - id: changes
        title: {en: You know how many times the leader has changed, ko: 리더가 몇 번 바뀌었는지 안다}
        points: 4
        live: true
        answer:
          form: {type: number}
          equals: {cel: lease.spec.leaseTransitions, objects: {lease: lease/kube-scheduler -n kube-system}}
          measuredWhen: "true"
          penalty: 2
  - id: silence
    title: {en: Read a service in etcd, ko: etcd에서 Service 읽기}
    hints:
      - afterFailed: path
        en: "etcd matches whole keys. Ask for a shorter key, and add --prefix."
        ko: "etcd는 키 전체가 일치해야 값을 돌려줍니다. 키를 더 짧게 쓰고 --prefix를 붙여 보세요."
      - untilPassed: path
        en: "Two keys end with default/kubernetes. One holds the addresses behind the service, and the other the service itself."
        ko: "default/kubernetes로 끝나는 키가 두 개 있습니다. 하나에는 Service 뒤에 있는 주소가, 다른 하나에는 Service 자체가 들어 있습니다."
    checks:
      - id: path
        title: {en: You found the kubernetes service in etcd, ko: etcd에서 Service kubernetes를 찾았다}
        points: 4
        answer: {form: {type: text, shape: key}, equals: "'/registry/services/specs/default/kubernetes'"}
  - id: your-turn
    title: {en: "Your turn: fact-check a runbook", ko: "직접 해 보기: 런북의 오류 찾기"}
    setup:
      - kubectl: delete pod checkout --ignore-not-found
      - only: {page: variable}
        kubectl: run checkout --image=nginx --env=SHOP_BUILD=${build}
      - only: {page: variable}
        apply:
          manifest:
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: runbook}
            data:
              step-1: |
                kubectl run reports --image=nginx --replicas=${replicas}
              step-2: |
                kubectl exec checkout -- echo $SHOP_BUILD
      - only: {page: prefix}
        etcdctl: put /shop/builds/current ${build}
      - only: {page: prefix}
        apply:
          manifest:
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: runbook}
            data:
              step-1: |
                kubectl create deployment reports --image=nginx -- --replicas=${replicas}
              step-2: |
                etcdctl get /shop/build --print-value-only
      - only: {page: dots}
        kubectl: run checkout --image=nginx --annotations=shop.example/build=${build}
      - only: {page: dots}
        apply:
          manifest:
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: runbook}
            data:
              step-1: |
                kubectl create deployment reports --image=nginx --replicas=${replicas} --dry-run=client -o json > reports.json
                kubectl create --raw /apis/extensions/v1beta1/namespaces/default/deployments -f reports.json
              step-2: |
                kubectl get pod checkout -o jsonpath='{.metadata.annotations.shop.example/build}'
      - wait: 5s
    hints:
      - afterFailed: deployed
        en: "Run the steps in `kubectl describe configmap runbook`. Which program reads each argument? Removing an argument may silence an error, but the step must still do its job."
        ko: "`kubectl describe configmap runbook`에 나오는 명령을 실행해 보세요. 각 인자는 어느 프로그램이 읽나요? 인자를 빼서 오류만 없애서는 안 되고, 원래 하려던 일이 되어야 합니다."
      - en: "Compare step 1 with `kubectl create deployment --help` and `kubectl api-resources`. In step 2, ask for more: all variables, all keys, or the whole object."
        ko: "1단계는 `kubectl create deployment --help`, `kubectl api-resources`의 출력과 비교하세요. 2단계는 범위를 넓혀서 변수 전체, 키 전체, 오브젝트 전체를 조회해 보세요."
      - en: "Delete what step 1 left behind, and run `kubectl create deployment reports --image=nginx --replicas=N`. For step 2, use the one that fits: `-- env`, `--prefix` or `-o yaml`."
        ko: "1단계에서 잘못 만든 것을 지우고 `kubectl create deployment reports --image=nginx --replicas=N`을 실행하세요. 2단계에는 `-- env`, `--prefix`, `-o yaml` 중 맞는 것을 쓰세요."
    explanation:
      en: "Step 2 printed nothing because it asked for the wrong thing. Your own shell expands a $VARIABLE before kubectl sees it, etcd matches whole keys, and JSONPath splits a name at every unescaped dot. When the output is empty, widen the query."
      ko: "2단계에서 아무것도 나오지 않은 것은 의도와 다른 것을 조회했기 때문입니다. $변수는 kubectl보다 내 셸이 먼저 치환하고, etcd는 키 전체가 일치해야 하며, JSONPath는 이스케이프하지 않은 점마다 이름을 나눕니다. 결과가 비어 있으면 조회 범위를 넓혀 보세요."
    checks:
      - id: deployed
        points: 2
        runs: {of: deployment/reports, image: nginx}
      - id: ready
        title: {en: It has as many ready pods as the runbook asks for, ko: Pod가 런북에 적힌 수만큼 준비되었다}
        points: 4
        after: [deployed]
        runs: {of: deployment/reports, pods: "${replicas}"}
      - id: build
        title: {en: You found the build number, ko: 빌드 번호를 찾았다}
        points: 7
        answer: {form: {type: number}, equals: "'${build}'"}
