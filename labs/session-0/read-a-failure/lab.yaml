# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: read-a-failure, number: "0.6"}
title: {en: Read a failure, ko: 장애 읽기}
minutes: 10
objectives:
  - en: You can find out why a pod does not run, with get, describe, events and logs.
    ko: get, describe, events, logs로 Pod가 실행되지 않는 이유를 알아낼 수 있습니다.
  - en: You can tell a container that never started from one that keeps crashing.
    ko: 시작조차 못 한 컨테이너와 계속 죽는 컨테이너를 구별할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 1}
  images:
    cafe/menu: {pull: {fails: notFound}}
    cafe/menu:2.0: {logs: [showing the menu]}
    cafe/till: {pull: {fails: notFound}}
    cafe/till:2.0:
      logs: [opening the till]
      needs: [{variables: [CURRENCY], error: "fatal: the variable CURRENCY is not set"}]
variants:
  cause: {choice: [image, variable, configMap]}
submission:
  allow: [create, apply, replace, delete, patch, scale, request, kubectl, exec, node, fault, heal, stop, start, wait, fastForward, answer]
setup:
  - kubectl: create deployment menu --image=cafe/menu:20
  - kubectl: create deployment db --image=postgres:17
  # A longer wait would put the events in the future for an installed kubectl, which prints their age as <invalid>.
  - wait: 3s
tasks:
  - id: pull
    title: {en: A container that never starts, ko: 시작하지 못하는 컨테이너}
    hints:
      - en: "The event with Failed names the image that the node could not pull. Compare its version with 2.0."
        ko: "Failed 이벤트에 노드가 받지 못한 이미지가 나옵니다. 그 버전을 2.0과 비교해 보세요."
      - en: "The container is named menu, too: `kubectl set image deployment menu menu=IMAGE`"
        ko: "컨테이너의 이름도 menu입니다: `kubectl set image deployment menu menu=이미지`"
    checks:
      - id: runs
        title: {en: The Deployment menu runs version 2.0, ko: Deployment menu가 버전 2.0을 실행한다}
        points: 2
        eventually: 30s
        cel:
          cel: >-
            menu.spec.template.spec.containers[0].image.endsWith('cafe/menu:2.0')
            && menu.status.observedGeneration == menu.metadata.generation
            && menu.status.readyReplicas > 0 && menu.status.updatedReplicas == menu.status.replicas
          objects: {menu: {kind: Deployment, name: menu}}
        says:
          - when: menu == null
            en: The Deployment menu is gone. To get it back, run labkit reset --task.
            ko: Deployment menu가 없어졌습니다. 되돌리려면 labkit reset --task를 실행하세요.
          - when: "!menu.spec.template.spec.containers[0].image.endsWith('cafe/menu:2.0')"
            en: "The Deployment menu asks for the image ${menu.spec.template.spec.containers[0].image}."
            ko: "Deployment menu가 요청한 이미지는 ${menu.spec.template.spec.containers[0].image}입니다."
          - en: The image is right, but no new pod is ready yet.
            ko: 이미지는 맞지만 새 Pod가 아직 준비되지 않았습니다.
  - id: crash
    title: {en: A container that keeps crashing, ko: 계속 죽는 컨테이너}
    hints:
      - en: "The log names the variable that PostgreSQL needs. Any password will do."
        ko: "PostgreSQL에 필요한 환경 변수의 이름이 로그에 나옵니다. 비밀번호는 아무것이나 괜찮습니다."
    checks:
      - id: runs
        title: {en: The database accepts connections, ko: 데이터베이스가 접속을 받는다}
        points: 3
        eventually: 30s
        exec: {in: {labelSelector: app=db}, command: pg_isready}
        says:
          - when: db == null
            objects: {db: {kind: Deployment, name: db}}
            en: The Deployment db is gone. To get it back, run labkit reset.
            ko: Deployment db가 없어졌습니다. 되돌리려면 labkit reset을 실행하세요.
          - en: PostgreSQL is not running in the pod of db. If it still is not after a few seconds, `kubectl logs` shows why.
            ko: db의 Pod에서 PostgreSQL이 실행되고 있지 않습니다. 몇 초 뒤에도 그대로라면 `kubectl logs`로 이유를 확인하세요.
  - id: your-turn
    title: {en: "Your turn: open the till", ko: "직접 해 보기: 계산대 열기"}
    setup:
      - kubectl: create namespace counter
      - kubectl: create deployment till -n counter --image=cafe/till:2.0 --replicas=0
      - {only: {cause: image}, kubectl: "set image deployment till -n counter till=cafe/till:0.2"}
      - {only: {cause: image}, kubectl: set env deployment till -n counter CURRENCY=EUR}
      - only: {cause: configMap}
        patch:
          kind: Deployment
          name: till
          namespace: counter
          patch: {spec: {template: {spec: {containers: [{name: till, envFrom: [{configMapRef: {name: money}}]}]}}}}
      - kubectl: scale deployment till -n counter --replicas=1
      - wait: 3s
    hints:
      - afterFailed: runs
        en: "Begin with `kubectl get pods -n counter`. Has the container ever started? If so, read its log. If not, read the pod's events."
        ko: "`kubectl get pods -n counter`부터 실행하세요. 컨테이너가 한 번이라도 시작되었나요? 그렇다면 로그를, 아니라면 Pod의 이벤트를 읽으세요."
      - untilPassed: runs
        en: "Correct an image with `kubectl set image`, and a variable with `kubectl set env`. For a missing ConfigMap, apply a manifest as in lab 0.4. Each command needs `-n counter`."
        ko: "이미지는 `kubectl set image`로, 환경 변수는 `kubectl set env`로 고칩니다. ConfigMap이 없다면 실습 0.4에서처럼 매니페스트를 적용하세요. 명령마다 `-n counter`가 필요합니다."
      - afterFailed: currency
        en: "A container gets its variables when it starts. After you change a ConfigMap, run `kubectl rollout restart deployment till -n counter`."
        ko: "컨테이너는 시작할 때 환경 변수를 받습니다. ConfigMap을 바꿨다면 `kubectl rollout restart deployment till -n counter`를 실행하세요."
    explanation:
      en: "The status told you where to look, and the events or the log told you what to repair. The same order works for failures that you have never seen."
      ko: "상태는 어디를 봐야 할지, 이벤트나 로그는 무엇을 고쳐야 할지 알려 주었습니다. 처음 보는 장애에도 같은 순서가 통합니다."
    checks:
      - id: runs
        title: {en: "The Deployment till runs cafe/till:2.0", ko: "Deployment till이 cafe/till:2.0을 실행한다"}
        points: 3
        eventually: 60s
        cel:
          cel: >-
            till.spec.template.spec.containers[0].image.endsWith('cafe/till:2.0') && !has(till.spec.template.spec.containers[0].command)
            && till.status.observedGeneration == till.metadata.generation
            && till.status.readyReplicas > 0 && till.status.updatedReplicas == till.status.replicas
          objects: {till: {kind: Deployment, name: till, namespace: counter}}
        says:
          - when: till == null
            en: There is no Deployment till in the namespace counter. To get it back, run labkit reset --task.
            ko: counter 네임스페이스에 Deployment till이 없습니다. 되돌리려면 labkit reset --task를 실행하세요.
          - when: "till.status.?readyReplicas.orValue(0) == 0"
            en: No pod of the Deployment till is ready.
            ko: Deployment till에 준비된 Pod가 없습니다.
          - when: "!till.spec.template.spec.containers[0].image.endsWith('cafe/till:2.0') || has(till.spec.template.spec.containers[0].command)"
            en: The Deployment till asks for another image or another command.
            ko: Deployment till이 다른 이미지나 다른 명령을 요청합니다.
          - en: The rollout of till has not finished.
            ko: till의 롤아웃이 아직 끝나지 않았습니다.
      - id: currency
        title: {en: Its currency is EUR, ko: 통화가 EUR이다}
        points: 2
        after: [runs]
        eventually: 30s
        exec: {in: {labelSelector: app=till, namespace: counter}, command: printenv CURRENCY, output: {equals: EUR}}
        says:
          - when: "output != ''"
            en: "In the running till, CURRENCY is ${output}."
            ko: "실행 중인 계산대의 CURRENCY 값: ${output}"
