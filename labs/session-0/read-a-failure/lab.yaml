# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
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
  preset: basic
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
        points: 2
        runs: {of: deployment/menu, image: "cafe/menu:2.0"}
  - id: crash
    title: {en: A container that keeps crashing, ko: 계속 죽는 컨테이너}
    hints:
      - en: "The log names the variable that PostgreSQL needs. Set it in the Deployment db. Any password will do. `kubectl set env deployment db --list` shows what is set."
        ko: "PostgreSQL에 필요한 환경 변수의 이름이 로그에 나옵니다. 그 변수를 Deployment db에 설정하세요. 비밀번호는 아무것이나 괜찮습니다. 설정된 변수는 `kubectl set env deployment db --list`로 확인하세요."
    checks:
      - id: runs
        title: {en: The database accepts connections, ko: 데이터베이스가 접속을 받는다}
        points: 3
        exec: {in: deployment/db, command: pg_isready}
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
        runs: {of: deployment/till -n counter, image: "cafe/till:2.0", container: {command: null, args: null}}
      - id: currency
        points: 2
        after: [runs]
        runs: {of: deployment/till -n counter, env: {CURRENCY: EUR}}
