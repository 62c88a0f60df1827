# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: base-and-overlays, number: "10.1"}
title: {en: "One base, several overlays", ko: 베이스 하나와 여러 오버레이}
minutes: 25
objectives:
  - en: You can deploy one set of manifests to several environments with Kustomize.
    ko: Kustomize로 매니페스트 한 벌을 여러 환경에 배포할 수 있습니다.
  - en: You can generate a ConfigMap, and explain why a change to it replaces the pods.
    ko: ConfigMap을 생성기로 만들고, 그 내용을 바꾸면 Pod가 교체되는 이유를 설명할 수 있습니다.
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  images:
    cafe/menu:1.0: {serves: [{port: 8080, paths: {/: {body: "menu 1.0\n"}}}]}
    cafe/menu:2.0: {serves: [{port: 8080, paths: {/: {body: "menu 2.0\n"}}}]}
variants:
  cause: {choice: [image, target, namespace]}
setup:
  - kubectl: create namespace staging
  - kubectl: create namespace production
  - node:
      name: controlplane
      command:
        - |
          mkdir -p cafe/base cafe/staging cafe/production
          cat > cafe/base/kustomization.yaml <<END
          resources:
          - deployment.yaml
          - settings.yaml
          END
          cat > cafe/base/deployment.yaml <<END
          apiVersion: apps/v1
          kind: Deployment
          metadata:
            name: menu
          spec:
            replicas: 1
            selector:
              matchLabels: {app: menu}
            template:
              metadata:
                labels: {app: menu}
              spec:
                containers:
                - name: web
                  image: cafe/menu:1.0
                  envFrom:
                  - configMapRef: {name: settings}
          END
          cat > cafe/base/settings.yaml <<END
          apiVersion: v1
          kind: ConfigMap
          metadata:
            name: settings
          data:
            SPECIAL: latte
          END
tasks:
  - id: staging
    title: {en: Write an overlay, ko: 오버레이 작성하기}
    hints:
      - afterFailed: runs
        en: "Write cafe/staging/kustomization.yaml on controlplane, and apply its folder with -k. With -f, kubectl would send the file itself."
        ko: "controlplane에 cafe/staging/kustomization.yaml을 작성하고 그 폴더를 -k로 적용하세요. -f를 쓰면 kubectl은 파일 자체를 보내려고 합니다."
    checks:
      - id: runs
        title: {en: Version 2.0 of the menu runs in staging, ko: staging에서 메뉴 버전 2.0이 실행된다}
        points: 2
        runs: {of: deployment/menu -n staging, image: "cafe/menu:2.0"}
  - id: production
    title: {en: Patch what differs, ko: 다른 부분만 패치하기}
    hints:
      - afterFailed: runs
        en: "`kubectl kustomize cafe/production` shows what you would apply. A patch needs the kind and the name of the Deployment, and the name of the container, web."
        ko: "적용될 내용은 `kubectl kustomize cafe/production`으로 볼 수 있습니다. 패치에는 Deployment의 종류와 이름, 그리고 컨테이너의 이름 web이 있어야 합니다."
      - afterFailed: files
        en: "The replicas and the limit belong in cafe/production. A change with kubectl is in no file, and a change to the base also reaches staging."
        ko: "레플리카 수와 제한은 cafe/production에 적어야 합니다. kubectl로 바꾼 내용은 파일에 남지 않고, 베이스를 바꾸면 staging도 바뀝니다."
    checks:
      - id: runs
        title: {en: "Production runs three pods of version 1.0, with a memory limit of 128Mi", ko: production에서 메모리 제한이 128Mi인 버전 1.0 Pod 세 개가 실행된다}
        points: 2
        runs: &production {of: deployment/menu -n production, image: "cafe/menu:1.0", pods: 3, container: {resources: {limits: {memory: 128Mi}}}}
      - id: files
        title: {en: "The overlay says so, and staging is not affected", ko: 이 내용이 오버레이에 적혀 있고 staging에는 영향이 없다}
        points: 3
        after: [runs]
        trial:
          does: &rebuilt {en: "We deleted the Deployments, and applied your overlays again.", ko: Deployment를 삭제하고 오버레이를 다시 적용해 보았습니다.}
          steps: &rebuild
            - kubectl: delete deployments -A --field-selector metadata.name=menu
            - node: {name: controlplane, command: ["kubectl apply -k cafe/staging && kubectl apply -k cafe/production"]}
          checks:
            - {title: {en: Production is as before, ko: production이 전과 같다}, runs: *production}
            - title: {en: Staging has one pod of version 2.0 without a limit, ko: staging에는 제한이 없는 버전 2.0 Pod 하나가 있다}
              runs: {of: deployment/menu -n staging, image: "cafe/menu:2.0", pods: 1, container: {resources: {limits: null}}}
  - id: generate
    title: {en: Make a setting take effect, ko: 바꾼 설정이 적용되게 하기}
    hints:
      - afterFailed: generated
        en: "In the base's kustomization.yaml, remove settings.yaml from the resources, and add the generator. Leave deployment.yaml as it is. Then apply both overlays."
        ko: "베이스의 kustomization.yaml에서 resources의 settings.yaml을 빼고 생성기를 추가하세요. deployment.yaml은 그대로 둡니다. 그다음 두 오버레이를 모두 적용하세요."
    checks:
      - id: generated
        title: {en: The pods in production get SPECIAL=mocha from a generated ConfigMap, ko: production의 Pod가 생성기로 만든 ConfigMap에서 SPECIAL=mocha를 받는다}
        points: 4
        runs: &mocha
          of: deployment/menu -n production
          env: {SPECIAL: mocha}
          container: {envFrom: [{configMapRef: {name: {$contains: settings-}}}]}
  - id: override
    title: {en: Change it in one place only, ko: 한 환경에서만 바꾸기}
    hints:
      - afterFailed: chai
        en: "The generator in cafe/staging needs the same name as the base's, and `behavior: merge`. Apply the overlay afterwards."
        ko: "cafe/staging의 생성기에는 베이스의 생성기와 같은 이름과 `behavior: merge`가 필요합니다. 고친 뒤에는 오버레이를 적용하세요."
      - afterFailed: files
        en: "The base keeps mocha. Only cafe/staging/kustomization.yaml names chai."
        ko: "베이스에는 mocha를 그대로 두세요. chai는 cafe/staging/kustomization.yaml에만 적습니다."
    checks:
      - id: chai
        title: {en: The pod in staging has SPECIAL=chai, ko: staging의 Pod에 SPECIAL=chai가 있다}
        points: 1
        runs: &chai {of: deployment/menu -n staging, env: {SPECIAL: chai}}
      - id: files
        title: {en: "The overlay says so, and production keeps mocha", ko: 이 내용이 오버레이에 적혀 있고 production은 mocha 그대로다}
        points: 2
        after: [chai]
        trial:
          does: *rebuilt
          steps: *rebuild
          checks:
            - {title: {en: Staging has chai, ko: staging은 chai다}, runs: *chai}
            - {title: {en: Production has mocha, ko: production은 mocha다}, runs: *mocha}
  - id: your-turn
    title: {en: "Your turn: repair an overlay", ko: "직접 해 보기: 오버레이 고치기"}
    setup:
      - kubectl: create namespace airport
      - node:
          name: controlplane
          command:
            - |
              mkdir -p cafe/airport
              cat > cafe/airport/kustomization.yaml <<END
              resources:
              - ../base
              namespace: airport
              images:
              - name: cafe/menu
                newTag: "2.0"
              configMapGenerator:
              - name: settings
                literals: [SPECIAL=espresso]
              patches:
              - target: {kind: Deployment, name: menu}
                patch: |
                  - {op: replace, path: /spec/replicas, value: 2}
              END
      - only: {cause: image}
        node: {name: controlplane, command: ["sed -i 's#name: cafe/menu#name: web#' cafe/airport/kustomization.yaml"]}
      - only: {cause: target}
        node: {name: controlplane, command: ["sed -i 's#name: menu#name: airport-menu#' cafe/airport/kustomization.yaml"]}
      - only: {cause: namespace}
        node: {name: controlplane, command: ["sed -i '/^namespace/d' cafe/airport/kustomization.yaml"]}
    hints:
      - afterFailed: runs
        en: "Run `kubectl kustomize cafe/airport` on controlplane. Its error is about a ConfigMap that the base generates, too."
        ko: "controlplane에서 `kubectl kustomize cafe/airport`를 실행하세요. 오류는 베이스에서도 생성하는 ConfigMap에 관한 것입니다."
      - untilPassed: runs
        en: "Compare the output with the task: the namespace, the image and the replicas. An entry of `images` names an image, not a container, and a `target` names an object of the base."
        ko: "출력의 네임스페이스, 이미지, 레플리카 수를 과제와 비교하세요. `images`의 항목에는 컨테이너가 아니라 이미지의 이름을, `target`에는 베이스에 있는 오브젝트의 이름을 적습니다."
      - afterFailed: files
        en: "`kubectl apply -k cafe/airport` must be enough, without -n or further commands, and the base must stay as it was."
        ko: "-n이나 다른 명령 없이 `kubectl apply -k cafe/airport`만으로 되어야 하고, 베이스는 그대로여야 합니다."
    explanation:
      en: "Kustomize reports a conflict between two objects, but not an image or a target that matches nothing, nor a missing namespace. So read the output of an overlay before you apply it."
      ko: "Kustomize는 두 오브젝트의 충돌은 알려 주지만, 아무것에도 일치하지 않는 이미지나 대상, 빠진 네임스페이스는 알려 주지 않습니다. 그러므로 오버레이는 적용하기 전에 출력부터 읽어 보세요."
    checks:
      - id: runs
        title: {en: "The airport runs two pods of version 2.0, with SPECIAL=espresso", ko: airport에서 SPECIAL=espresso인 버전 2.0 Pod 두 개가 실행된다}
        points: 3
        runs: &airport {of: deployment/menu -n airport, image: "cafe/menu:2.0", pods: 2, env: {SPECIAL: espresso}}
      - id: files
        title: {en: "The overlay says so, and production is not affected", ko: 이 내용이 오버레이에 적혀 있고 production에는 영향이 없다}
        points: 3
        after: [runs]
        trial:
          does: *rebuilt
          steps:
            - kubectl: delete deployments -A --field-selector metadata.name=menu
            - node: {name: controlplane, command: ["kubectl apply -k cafe/airport && kubectl apply -k cafe/production"]}
          checks:
            - {title: {en: The airport is as before, ko: airport가 전과 같다}, runs: *airport}
            - {title: {en: Production is as before, ko: production이 전과 같다}, all: [{runs: *production}, {runs: *mocha}]}
