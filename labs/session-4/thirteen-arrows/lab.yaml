# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: thirteen-arrows, number: "4.1"}
title: {en: The 13 arrows of a Deployment, ko: Deployment 시퀀스 13단계}
minutes: 25
cluster: basic
variants:
  # The first change that is missing for each Deployment of the last task.
  cart: {choice: [3, 7]}
  mail: {choice: [5, 9]}
setup:
  # Wait until all components are active and watching.
  - wait: 3s
tasks:
  - id: follow
    showsSetup: true
    checks:
      - id: all-cut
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
        points: 2
        after: [available]
        answer: {form: {type: number}, equals: "0", penalty: 1, freeTries: 1}
  - id: cut
    checks:
      - id: deaf
        points: 0
        cel: faults.exists(id, faults[id].healedAt == null && faults[id].target.matches('api.*[|].*controller|controller.*[|].*api'))
        says:
          - {en: No partition separates the two., ko: 둘을 갈라놓는 파티션이 없습니다.}
      - id: unseen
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
    checks:
      - id: missing
        points: 1
        answer: {form: {type: number}, equals: "2", penalty: 1, freeTries: 1}
      - id: caught-up
        points: 1
        # If the cut also interrupts the watch on the nodes' leases, the nodes are NotReady until their next report.
        eventually: 6m
        runs: {of: deployment/web, pods: {atLeast: 3}}
  - id: your-turn
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: store}}}
      - apply:
          namespace: store
          manifest:
            - {apiVersion: v1, kind: ServiceAccount, metadata: {name: mail}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: mail}, data: {RELAY: smtp.example}}
      - only: {cart: 3}
        apply: setup/cart-3.yaml
      - only: {cart: 7}
        apply: setup/cart-7.yaml
      - only: {mail: 5}
        apply: setup/mail-5.yaml
      - only: {mail: 9}
        apply: setup/mail-9.yaml
      - wait: 30s
    checks:
      - id: stopped
        points: 4
        answer:
          form: {type: list, of: number, forEach: [cart, mail]}
          equals: "[${cart}, ${mail}]"
          penalty: 2
          freeTries: 1
      - id: cart
        points: 3
        of: deployment/cart -n store
        all:
          - runs: {image: nginx, pods: {atLeast: 2}}
          - hide: wanted
            has: &no-bypass
              fields: {spec: {paused: false, template: {spec: {schedulerName: default-scheduler, nodeName: null}}}}
      - id: mail
        points: 1
        of: deployment/mail -n store
        all:
          - runs: {image: nginx, pods: {atLeast: 2}}
          - hide: wanted
            has: *no-bypass
          - when: [replacePods]
            runs: {pods: {atLeast: 2}}
      - id: configured
        points: 2
        after: [mail]
        hide: wanted
        pods: {of: deployment/mail -n store, env: {RELAY: smtp.example}}
