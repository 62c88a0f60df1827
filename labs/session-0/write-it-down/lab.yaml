# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: write-it-down, number: "0.4"}
title: {en: Write the configuration down, ko: 설정을 파일에 적기}
minutes: 10
picture: application
objectives:
  - en: You can read an object as YAML, pick a field with JSONPath, and apply a file.
    ko: 오브젝트를 YAML로 읽고, JSONPath로 필드를 고르고, 파일을 적용할 수 있습니다.
  - en: You can keep settings in a ConfigMap, and get a change into running pods.
    ko: 설정을 ConfigMap에 두고, 바뀐 설정을 실행 중인 Pod에 반영할 수 있습니다.
cluster:
  preset: basic
  nodes: {count: 1}
  images:
    cafe/menu: {logs: [showing the menu]}
    cafe/sign: {logs: [showing the opening hours]}
variants:
  hours: {choice: [hours-harbor, hours-park, hours-station]}
setup:
  - kubectl: create deployment menu --image=cafe/menu:2.3
  - kubectl: rollout status deployment menu
tasks:
  - id: read
    title: {en: Read an object, ko: 오브젝트 읽기}
    hints:
      - en: "The path is .spec.template.spec.containers[0].image. Answer with the whole name of the image, including the version after the colon."
        ko: "경로는 .spec.template.spec.containers[0].image입니다. 콜론 뒤의 버전까지 이미지 이름 전체를 답하세요."
    checks:
      - id: image
        title: {en: You found the image of menu, ko: menu의 이미지를 찾았다}
        points: 1
        answer:
          form:
            type: text
            pattern: '[a-z0-9./_-]+:[a-z0-9._-]+'
            expects:
              en: The answer is an image with its tag, such as nginx:1.27.
              ko: 답은 nginx:1.27처럼 태그가 붙은 이미지입니다.
          equals: "'cafe/menu:2.3'"
  - id: write
    title: {en: Write an object, ko: 오브젝트 작성하기}
    hints:
      - afterFailed: stored
        en: "Copy the echo command as a whole, up to settings.yaml. `cat settings.yaml` shows the file, and `kubectl apply -f settings.yaml` sends it to the cluster."
        ko: "echo 명령은 settings.yaml까지 통째로 복사하세요. `cat settings.yaml`로 파일을 확인하고, `kubectl apply -f settings.yaml`로 클러스터에 보냅니다."
      - afterFailed: used
        en: "Pods do not read a ConfigMap by themselves. `kubectl set env` with `--from` connects the Deployment to it. If the pod asks for a key that you have renamed, remove the old variable with `kubectl set env deployment menu NAME-`."
        ko: "Pod는 ConfigMap을 알아서 읽지 않습니다. `kubectl set env`에 `--from`을 주어 Deployment와 연결하세요. 키의 이름을 바꿨는데 Pod가 예전 키를 찾는다면 `kubectl set env deployment menu 이름-`으로 예전 환경 변수를 지우세요."
    checks:
      - id: stored
        points: 1
        has: {of: configmap/settings, fields: {data: {SPECIAL: {$not: null}}}}
      - id: used
        points: 1
        after: [stored]
        runs: {of: deployment/menu, uses: configmap/settings}
  - id: change
    title: {en: Change a setting, ko: 설정 바꾸기}
    hints:
      - afterFailed: served
        en: "Two steps are needed: first apply the file with cocoa, and then replace the pods of menu."
        ko: "두 단계가 필요합니다. 먼저 cocoa가 적힌 파일을 적용하고, 그다음에 menu의 Pod를 교체하세요."
      - untilPassed: served
        en: "If `cat settings.yaml` shows nothing or a mistake, write the file again as in the second task, with cocoa. `labkit undo` does not restore files."
        ko: "`cat settings.yaml`의 출력이 비어 있거나 잘못되었다면 두 번째 과제처럼 파일을 다시 만들고 cocoa를 적으세요. `labkit undo`는 파일을 되돌리지 않습니다."
    checks:
      - id: served
        title: {en: "In the pod of menu, SPECIAL is cocoa", ko: menu의 Pod에서 SPECIAL이 cocoa다}
        points: 2
        all:
          - has: {of: configmap/settings, fields: {data: {SPECIAL: cocoa}}}
          - runs: {of: deployment/menu, uses: configmap/settings, env: {SPECIAL: cocoa}}
  - id: your-turn
    title: {en: "Your turn: stay open longer", ko: "직접 해 보기: 영업 시간 늘리기"}
    setup:
      - apply:
          manifest:
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: hours-harbor}, data: &hours {OPENS: 7am, CLOSES: 6pm}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: hours-park}, data: *hours}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: hours-station}, data: *hours}
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: sign}
              spec:
                selector: {matchLabels: {app: sign}}
                template:
                  metadata: {labels: {app: sign}}
                  spec: {containers: [{name: sign, image: "cafe/sign:1.0", envFrom: [{configMapRef: {name: "${hours}"}}]}]}
      - wait: 3s
    hints:
      - afterFailed: stored
        en: "`kubectl get deployment sign -o yaml` names the ConfigMap under envFrom."
        ko: "`kubectl get deployment sign -o yaml`의 envFrom 아래에 ConfigMap의 이름이 있습니다."
      - untilPassed: stored
        en: "Save a changed copy with `kubectl get configmap NAME -o yaml | sed 's/6pm/9pm/' > hours.yaml`, and apply that file."
        ko: "`kubectl get configmap 이름 -o yaml | sed 's/6pm/9pm/' > hours.yaml`로 고친 사본을 저장하고, 그 파일을 적용하세요."
      - afterFailed: shown
        en: "A container gets its variables when it starts. Replace the pod of sign, as you did for menu."
        ko: "컨테이너는 시작할 때 환경 변수를 받습니다. menu에서 했던 것처럼 sign의 Pod를 교체하세요."
    explanation:
      en: "The sign reads ${hours}. You changed the setting, and a new pod picked it up. The image stayed the same."
      ko: "안내판이 읽는 ConfigMap은 ${hours}입니다. 설정을 바꾸자 새 Pod가 그 값을 읽었습니다. 이미지는 그대로입니다."
    mayChange: ["configmap/${hours}"]
    checks:
      - id: stored
        title: {en: The sign's ConfigMap has the new hours, ko: 안내판의 ConfigMap에 새 영업 시간이 있다}
        points: 2
        has: {of: "configmap/${hours}", fields: {data: {OPENS: 7am, CLOSES: 9pm}}}
      - id: shown
        points: 3
        after: [stored]
        runs: {of: deployment/sign, env: {CLOSES: 9pm}}
