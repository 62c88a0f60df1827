# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: thirteen-arrows, number: "4.1"}
title: {en: The 13 arrows of a Deployment, ko: Deployment 시퀀스 13단계}
minutes: 15
objectives:
  - en: You can name the component that makes each change between kubectl create deployment and a running pod.
    ko: kubectl create deployment부터 Pod가 실행될 때까지 각 변경을 어느 컴포넌트가 하는지 말할 수 있습니다.
  - en: You can explain why controllers need a connection to the API server and to nothing else.
    ko: 컨트롤러에 왜 API 서버와의 연결만 있으면 되는지 설명할 수 있습니다.
  - en: You can tell from status.observedGeneration whether a status reflects the current spec.
    ko: status.observedGeneration을 보고 status가 현재 spec에 대한 것인지 판단할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2}
submission: {allow: [create, delete, patch, scale, fault, heal, stop, start, wait, fastForward, answer]}
setup:
  # Wait until all components are active and watching.
  - wait: 3s
tasks:
  - id: follow
    title: {en: Create a Deployment without direct connections, ko: 직접 연결 없이 Deployment 만들기}
    hints:
      - afterFailed: available
        en: "The Deployment must be named web: kubectl create deployment web --image=nginx"
        ko: "Deployment의 이름은 web이어야 합니다: kubectl create deployment web --image=nginx"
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
      - id: available
        title: {en: The web Deployment is available, ko: Deployment web이 Available이 된다}
        points: 1
        eventually: 60s
        condition: {of: {kind: Deployment, name: web}, type: Available}
      - id: arrows
        title: {en: "All 13 arrows occurred in the right order", ko: "화살표 13개가 순서대로 모두 그려졌다"}
        points: 2
        after: [available]
        trace:
          order:
            - {to: apiServer/0, kind: POST, text: /deployments}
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
          id: actors
          equals: "['deployment-controller', 'replicaset-controller', 'scheduler', 'kubelet', 'replicaset-controller', 'deployment-controller']"
      - id: direct
        title: {en: You counted the arrows that bypass the API server, ko: API 서버를 거치지 않는 화살표의 수를 맞혔다}
        points: 2
        after: [available]
        answer: {id: direct, oneOf: "[0, 'none', '없음']"}
  - id: cut
    title: {en: Cut a connection that is in use, ko: 실제로 쓰이는 화살표 끊기}
    hints:
      - afterFailed: unseen
        en: "The controller manager must not see the change. Cut its connection before you scale: `labkit fault partition \"apiServer | controllerManager\"`. If the controller manager has already seen the change to 3 replicas, scale to another number while the connection is cut, and then back to 3."
        ko: "컨트롤러 매니저가 변경을 알면 안 됩니다. 먼저 연결을 끊고 나서 scale하세요: `labkit fault partition \"apiServer | controllerManager\"`. 컨트롤러 매니저가 이미 3을 보았다면, 연결이 끊긴 동안 다른 수로 바꾸었다가 다시 3으로 바꾸세요."
      - afterFailed: unseen
        en: "While the connection is cut, run `kubectl scale deployment web --replicas=2`, and then the same command with `--replicas=3`."
        ko: "연결이 끊긴 동안 `kubectl scale deployment web --replicas=2`를 실행하고 `--replicas=3`으로 한 번 더 실행하세요."
    checks:
      - id: unseen
        title: {en: "The Deployment specifies 3 replicas, and its controller has not seen the change", ko: "Deployment는 레플리카 3개를 원하지만 컨트롤러는 모른다"}
        points: 2
        always: 2s
        cel:
          cel: "web != null && web.spec.replicas == 3 && web.status.observedGeneration < web.metadata.generation"
          objects: {web: {kind: Deployment, name: web}}
  - id: heal
    title: {en: Find the gap and close it, ko: 빠진 곳을 찾아 다시 연결하기}
    hints:
      - afterFailed: missing
        en: "Arrow 1 is kubectl storing the change. Which component should learn about it next, and from where?"
        ko: "kubectl은 변경을 저장했습니다. 1번 화살표입니다. 그다음에는 누가 누구에게서 그 변경을 알게 되어야 하나요?"
      - afterFailed: caught-up
        en: "Run `labkit fault heal`, and then `labkit clock +30s`, because the controller manager lost its Lease and has to acquire it again."
        ko: "labkit fault heal 다음에 labkit clock +30s를 실행하세요. 컨트롤러 매니저는 그동안 잃은 Lease를 다시 얻어야 합니다."
    checks:
      - id: missing
        title: {en: You found the missing arrow, ko: 빠진 화살표를 찾았다}
        points: 1
        answer: {id: missing, equals: "2"}
      - id: caught-up
        title: {en: Three pods are running, ko: Pod 세 개가 실행된다}
        points: 1
        # If the cut also interrupts the watch on the nodes' leases, the nodes are NotReady until their next report.
        eventually: 6m
        cel:
          cel: "web != null && web.status.observedGeneration == web.metadata.generation && has(web.status.readyReplicas) && web.status.readyReplicas == 3 && pods.size() >= 3"
          objects: {web: {kind: Deployment, name: web}, pods: {kind: Pod}}
