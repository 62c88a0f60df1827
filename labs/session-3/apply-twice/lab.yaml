# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: apply-twice, number: "3.2"}
title: {en: Declarative and imperative, ko: 선언형과 명령형}
minutes: 25
objectives:
  - en: You can predict what kubectl apply does to a field that somebody else has changed.
    ko: 다른 사람이 바꾼 필드를 kubectl apply가 어떻게 처리할지 예측할 수 있습니다.
  - en: You can remove a field from a manifest without changing the running application.
    ko: 실행 중인 애플리케이션을 건드리지 않고 매니페스트에서 필드를 뺄 수 있습니다.
cluster:
  preset: basic
  apiServer: {flags: {etcd-compaction-interval: "0"}}
variants:
  # Whether the last applied configuration, the new file or both set the cart's replicas.
  replicasIn: {choice: [copy, file, both]}
  replicas: {integer: [3, 5]}
  leftover: {choice: [DEBUG, FREE_SHIPPING, SKIP_PAYMENT]}
submission:
  continues: ["5146199274839641644", "7376166433559829581"]
setup:
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: web
          labels: {app: web}
          annotations:
            # This is exactly what kubectl apply writes, so that a student's first apply finds nothing to change.
            kubectl.kubernetes.io/last-applied-configuration: |
              {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"annotations":{},"labels":{"app":"web"},"name":"web","namespace":"default"},"spec":{"replicas":3,"selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"labels":{"app":"web"}},"spec":{"containers":[{"image":"nginx:1.27","name":"web"}]}}}}
        spec:
          replicas: 3
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              containers: [{name: web, image: "nginx:1.27"}]
  - wait:
      until:
        cel: "web != null && has(web.status.readyReplicas) && web.status.readyReplicas == 3"
        objects: {web: {kind: Deployment, name: web}}
      atMost: 60s
tasks:
  - id: remove
    title: {en: Remove a line from the manifest, ko: 매니페스트에서 한 줄 지우기}
    hints:
      - afterFailed: scaled
        en: "`kubectl scale --help` has examples."
        ko: "`kubectl scale --help`에 예제가 있습니다."
      - afterFailed: removed
        en: "Apply the file without the line. If you did that and all six pods remained, apply web.yaml, scale to six replicas, and then apply shared.yaml again."
        ko: "그 줄이 없는 파일을 적용하세요. 적용했는데도 Pod 여섯 개가 그대로라면 web.yaml을 적용하고 레플리카를 여섯 개로 늘린 뒤 shared.yaml을 다시 적용하세요."
      - afterFailed: removed
        en: "`kubectl apply view-last-applied deployment web` shows the copy. Before you apply shared.yaml, the copy must contain the line, and the Deployment must have six replicas."
        ko: "사본은 `kubectl apply view-last-applied deployment web`으로 볼 수 있습니다. shared.yaml을 적용하기 전에 사본에는 그 줄이 있어야 하고, Deployment의 레플리카는 여섯 개여야 합니다."
      - afterFailed: left
        en: "Count the pods that were left after the apply that removed the field. If you have scaled up since then, `kubectl get events --field-selector reason=ScalingReplicaSet` shows how many there were."
        ko: "필드를 지운 apply 뒤에 남은 Pod를 세세요. 그 뒤에 레플리카를 늘렸다면 몇 개가 남았었는지는 `kubectl get events --field-selector reason=ScalingReplicaSet`에 나옵니다."
    checks:
      - id: scaled
        points: 1
        changed: {of: deployment/web, to: {spec: {replicas: 6}}}
      - id: removed
        title: {en: kubectl apply removed the replicas field, ko: kubectl apply가 replicas 필드를 지웠다}
        points: 3
        after: [scaled]
        changed:
          of: deployment/web
          from: &before
            metadata: {annotations: {kubectl.kubernetes.io/last-applied-configuration: {$contains: replicas}}}
            spec: {replicas: {$atLeast: 2}}
          to:
            metadata: &without-the-line
              annotations: {kubectl.kubernetes.io/last-applied-configuration: {$contains: containers, $not: {$contains: replicas}}}
            spec: {replicas: 1}
      - id: left
        title: {en: You know how many pods were left, ko: 남은 Pod의 수를 맞혔다}
        points: 4
        after: [removed]
        answer: {form: {type: number}, equals: "1", penalty: 2, freeTries: 1}
  - id: hand-over
    title: {en: Do it again without losing a pod, ko: Pod를 잃지 않고 다시 하기}
    hints:
      - afterFailed: copy
        en: "Start with the old file and six replicas. Then replace the copy before you apply the new file."
        ko: "예전 파일과 레플리카 여섯 개로 시작하세요. 그런 다음 새 파일을 적용하기 전에 사본부터 바꾸세요."
      - afterFailed: copy
        en: "`kubectl apply set-last-applied --help` shows how to replace the copy with a file."
        ko: "사본을 파일의 내용으로 바꾸는 방법은 `kubectl apply set-last-applied --help`에 나옵니다."
      - afterFailed: kept
        en: "Start over: apply web.yaml, so that the copy has the line again. Scale to six replicas, and then replace only the copy."
        ko: "처음부터 다시 하세요. web.yaml을 적용해 사본에 그 줄을 다시 넣고, 레플리카를 여섯 개로 늘린 다음 사본만 바꾸세요."
    checks:
      - id: copy
        title: {en: "The Deployment has six replicas, and the copy no longer has the line", ko: "Deployment의 레플리카가 여섯 개이고 사본에는 그 줄이 없다"}
        points: 2
        has: {of: deployment/web, fields: {metadata: *without-the-line, spec: {replicas: 6}}}
      - id: kept
        title: {en: No replica was lost in the process, ko: 그동안 레플리카를 하나도 잃지 않았다}
        points: 5
        after: [copy]
        changed:
          of: deployment/web
          from: *before
          to:
            metadata: {annotations: {kubectl.kubernetes.io/last-applied-configuration: {$not: {$contains: replicas}}}}
            spec: {replicas: {$atLeast: 2}}
  - id: your-turn
    title: {en: "Your turn: release during a sale", ko: "직접 해 보기: 할인 행사 중에 배포하기"}
    setup:
      - only: {replicasIn: [copy, both]}
        kubectl: |
          apply -f -
          apiVersion: apps/v1
          kind: Deployment
          metadata: {name: cart}
          spec:
            replicas: 2
            selector: {matchLabels: {app: cart}}
            template:
              metadata: {labels: {app: cart}}
              spec:
                containers:
                  - name: cart
                    image: nginx:1.27
                    env:
                      - {name: CURRENCY, value: KRW}
                      - {name: "${leftover}", value: "1"}
      - only: {replicasIn: file}
        kubectl: |
          apply -f -
          apiVersion: apps/v1
          kind: Deployment
          metadata: {name: cart}
          spec:
            selector: {matchLabels: {app: cart}}
            template:
              metadata: {labels: {app: cart}}
              spec:
                containers:
                  - name: cart
                    image: nginx:1.27
                    env:
                      - {name: CURRENCY, value: KRW}
      - only: {replicasIn: file}
        kubectl: set env deployment/cart ${leftover}=1
      - kubectl: scale deployment cart --replicas=${replicas}
      - only: {replicasIn: copy}
        apply:
          manifest:
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: release}
            data:
              cart.yaml: |
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: cart}
                spec:
                  selector: {matchLabels: {app: cart}}
                  template:
                    metadata: {labels: {app: cart}}
                    spec:
                      containers:
                        - name: cart
                          image: nginx:1.28
                          env:
                            - {name: CURRENCY, value: KRW}
      - only: {replicasIn: [file, both]}
        apply:
          manifest:
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: release}
            data:
              cart.yaml: |
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: cart}
                spec:
                  replicas: 2
                  selector: {matchLabels: {app: cart}}
                  template:
                    metadata: {labels: {app: cart}}
                    spec:
                      containers:
                        - name: cart
                          image: nginx:1.28
                          env:
                            - {name: CURRENCY, value: KRW}
      - wait: 5s
    hints:
      - en: "Save the file with `kubectl get configmap release -o jsonpath='{.data.cart\\.yaml}' > cart.yaml`. Before you apply it, compare it with the live object and with the last applied configuration."
        ko: "`kubectl get configmap release -o jsonpath='{.data.cart\\.yaml}' > cart.yaml`로 파일을 저장하세요. 적용하기 전에 실행 중인 오브젝트, 마지막으로 적용한 사본과 비교해 보세요."
      - en: "`kubectl apply` leaves a field alone if neither the file nor the copy has it. You want this for the replicas, but not for an old environment variable."
        ko: "`kubectl apply`는 파일에도 사본에도 없는 필드를 건드리지 않습니다. 레플리카 수는 그래야 하지만, 예전 환경 변수는 그러면 안 됩니다."
      - en: "Delete `replicas` from the file if it is there, run `set-last-applied`, and apply the file. Then find the extra variable with `kubectl describe deployment cart`, and remove it with `kubectl set env deployment/cart NAME-`."
        ko: "파일에 `replicas`가 있으면 지우고, `set-last-applied`를 실행한 뒤 파일을 적용하세요. 그런 다음 `kubectl describe deployment cart`로 남은 변수를 찾아 `kubectl set env deployment/cart NAME-`으로 지우세요."
    explanation:
      en: "`kubectl apply` removes a field that the file lacks only if the copy has it. The rule that protects the replicas therefore also keeps ${leftover}, if somebody set it by hand or `set-last-applied` dropped it from the copy. An empty `kubectl diff` does not prove that the object has only what the file says."
      ko: "`kubectl apply`는 파일에 없는 필드를 사본에 있을 때만 지웁니다. 그래서 ${leftover} 변수도 수동으로 넣었거나 `set-last-applied`로 사본에서 빠졌다면 레플리카 수처럼 그대로 남습니다. `kubectl diff`에 아무것도 나오지 않아도 오브젝트에는 파일에 없는 내용이 있을 수 있습니다."
    checks:
      - id: released
        points: 1
        runs: {of: deployment/cart, image: "nginx:1.28"}
      - id: applied
        title: {en: kubectl apply manages the cart with the new file, ko: kubectl apply가 새 파일로 cart를 관리한다}
        points: 0
        after: [released]
        has:
          of: deployment/cart --show-managed-fields
          fields:
            metadata:
              $oneOf:
                - annotations: {kubectl.kubernetes.io/last-applied-configuration: {$contains: "nginx:1.28"}}
                - managedFields: &server-side [{operation: Apply, fieldsV1: {"f:spec": {"f:template": {}}}}]
        says:
          - {en: The new release has not been applied to the cart., ko: cart에 새 버전을 apply하지 않았습니다.}
      - id: serving
        points: 0
        throughout: task
        pods: {of: deployment/cart, are: Ready, count: {atLeast: 1}}
      - id: steady
        title: {en: The cart was never scaled down, ko: cart의 레플리카가 한 번도 줄지 않았다}
        points: 4
        after: [applied, serving]
        throughout: task
        has: {of: deployment/cart, fields: {spec: {replicas: {$atLeast: "${replicas}"}}}}
      - id: handed-over
        title: {en: kubectl apply manages the image but not the replicas, ko: kubectl apply가 이미지는 관리하고 레플리카 수는 관리하지 않는다}
        points: 2
        after: [applied]
        of: deployment/cart --show-managed-fields
        any:
          - cel: cart.metadata.annotations.exists(key, copy, copy.contains('nginx:1.28') && !copy.matches('"spec":[{][^{]*"replicas"'))
            objects: {cart: deployment/cart}
          - all:
              - has: {fields: {metadata: {managedFields: *server-side}}}
              - has: {fields: {metadata: {managedFields: {$not: [{operation: Apply, fieldsV1: {"f:spec": {"f:replicas": {}}}}]}}}}
        says:
          - {en: The applied file sets the number of replicas., ko: 적용한 파일에 레플리카 수가 들어 있습니다.}
      - id: exact
        title: {en: The container is that of the file, ko: 컨테이너가 파일과 같다}
        points: 3
        after: [steady, handed-over]
        runs:
          of: deployment/cart
          fields:
            spec:
              containers:
                $each: {name: cart, env: {$exactly: [{name: CURRENCY, value: KRW}]}, envFrom: null, command: null, args: null}
