# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: three-interfaces, number: "1.7"}
title: {en: "Three interfaces: CRI, CNI and CSI", ko: "세 가지 인터페이스: CRI, CNI, CSI"}
minutes: 20
objectives:
  - en: You can name the calls that start a pod on a node, and say who makes them.
    ko: 노드에서 Pod가 시작될 때 누가 무엇을 호출하는지 말할 수 있습니다.
  - en: You can tell from events and node conditions whether the runtime, the network plugin or a volume driver has failed.
    ko: 이벤트와 노드의 컨디션을 보고 런타임, 네트워크 플러그인, 볼륨 드라이버 중 무엇이 고장 났는지 구별할 수 있습니다.
cluster:
  preset: basic
  nodes: {count: 2, plugins: [cri, cni, csi]}
variants:
  first: {choice: [cri, cni, csi]}
  second: {choice: [cri, cni, csi]}
hidesFaults: true
submission:
  continues: ["13272097183345252428"]
setup:
  - apply: {file: deployments.yaml}
  - wait: 5s
tasks:
  - id: calls
    title: {en: Follow the calls, ko: 호출 따라가기}
    hints:
      - afterFailed: runs
        en: "Use `kubectl scale`, and then give the pod ten seconds to start."
        ko: "`kubectl scale`을 실행한 뒤 Pod가 시작되도록 10초 기다리세요."
      - afterFailed: order
        en: "Read the timeline from the top, and separate the four names with commas."
        ko: "타임라인을 위에서부터 읽고, 이름 네 개를 쉼표로 구분해서 쓰세요."
      - afterFailed: caller
        en: "Find the line with ADD. The caller is to the left of the arrow."
        ko: "ADD가 있는 줄을 찾으세요. 화살표 왼쪽이 호출한 쪽입니다."
    checks:
      - id: runs
        title: {en: The notes pod is running with its volume, ko: notes의 Pod가 볼륨과 함께 실행된다}
        points: 2
        eventually: 30s
        changed: {of: pods -l app=notes, to: {spec: {volumes: [{csi: {}}]}, status: {phase: Running}}}
      - id: order
        title: {en: You know the order of the calls, ko: 호출 순서를 안다}
        points: 4
        after: [runs]
        answer:
          form: {type: list, of: choice, options: [ADD, NodePublishVolume, RunPodSandbox, StartContainer], length: 4}
          equals: "['NodePublishVolume', 'RunPodSandbox', 'ADD', 'StartContainer']"
          penalty: 2
          freeTries: 2
      - id: caller
        title: {en: You know who calls the network plugin, ko: 네트워크 플러그인을 누가 호출하는지 안다}
        points: 3
        after: [runs]
        answer: {form: {type: component}, equals: "'cri'", penalty: 2}
  - id: no-network
    title: {en: Take the network plugin away, ko: 네트워크 플러그인 빼 보기}
    hints:
      - afterFailed: stopped
        en: "Stop the plugin, wait ten seconds, and then scale both Deployments. If they have pods already, delete these to get new ones."
        ko: "플러그인을 멈추고 10초 기다린 뒤 두 Deployment를 스케일하세요. 이미 Pod가 있다면 지워서 새로 만드세요."
      - afterFailed: waited
        en: "The kubelet must notice that the plugin is gone before the pod arrives. With the plugin stopped, wait ten seconds, and delete the pod of web to get a new one."
        ko: "Pod가 생기기 전에 플러그인이 없어진 것을 kubelet이 알아야 합니다. 플러그인을 멈춘 채 10초 기다린 뒤 web의 Pod를 지워서 새로 만드세요."
      - afterFailed: address
        en: "Look at the IP column of `kubectl get pods -o wide`, and compare it with `kubectl get nodes -o wide`."
        ko: "`kubectl get pods -o wide`의 IP 열을 `kubectl get nodes -o wide`와 비교해 보세요."
    checks:
      - id: stopped
        points: 0
        changed: {of: pods -l app=agent, how: created, while: {down: cni/worker1}}
      - id: waited
        title: {en: A pod had to wait for the network plugin, ko: Pod가 네트워크 플러그인을 기다렸다}
        points: 2
        after: [stopped]
        eventually: 30s
        event: {reason: NetworkNotReady}
      - id: recovered
        title: {en: Both applications run again, ko: 두 애플리케이션이 다시 실행된다}
        points: 2
        after: [waited]
        all:
          - up: cni/worker1
          - runs: deployment/web
          - pods: {of: deployment/agent, are: Running, count: {atLeast: 1}}
      - id: address
        title: {en: You found the address of the agent, ko: agent의 주소를 찾았다}
        points: 2
        after: [waited]
        answer: {form: {type: text, shape: ip}, equals: "'10.0.0.11'", penalty: 1, freeTries: 2}
  - id: your-turn
    title: {en: "Your turn: repair two nodes", ko: "직접 해 보기: 노드 두 대 고치기"}
    setup:
      # The warnings of the previous task would mislead the student.
      - delete: {kind: Event, all: true}
      - {only: {first: cri}, stop: cri/worker1}
      - {only: {first: cni}, stop: cni/worker1}
      - {only: {first: csi}, stop: csi/worker1}
      - {only: {second: cri}, stop: cri/worker2}
      - {only: {second: cni}, stop: cni/worker2}
      - {only: {second: csi}, stop: csi/worker2}
      - wait: 6s
      - apply:
          manifest:
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: recorder}
            spec:
              selector: {matchLabels: {app: recorder}}
              template:
                metadata: {labels: {app: recorder}}
                spec:
                  tolerations: [{operator: Exists}]
                  containers: [{name: main, image: nginx, volumeMounts: [{name: data, mountPath: /data}]}]
                  volumes: [{name: data, csi: {driver: hostpath.csi.k8s.io}}]
      - wait: 40s
    hints:
      - afterFailed: broken
        en: "The answer has one of cri, cni and csi for worker1, and then one for worker2. They can be the same."
        ko: "답은 cri, cni, csi 중에서 worker1의 것이 먼저, worker2의 것이 다음입니다. 둘이 같을 수도 있습니다."
      - afterFailed: recording
        en: "How far did each pod get in the order of calls?"
        ko: "각 Pod는 호출 순서에서 어디까지 갔나요?"
      - en: "Read the events in `kubectl describe pods -l app=recorder --show-events`, and the Ready conditions in `kubectl describe nodes`. A node can be Ready although one of the three is down. Events expire after an hour; delete a pod to get new ones."
        ko: "`kubectl describe pods -l app=recorder --show-events`의 이벤트와 `kubectl describe nodes`의 Ready 컨디션을 읽어 보세요. 셋 중 하나가 멈춰도 노드는 Ready일 수 있습니다. 한 시간이 지나 이벤트가 사라졌다면 Pod를 지워서 새로 만드세요."
      - en: "FailedMount points to csi, NetworkNotReady to cni, and an error about containerd.sock to cri. Run `labkit fault start NAME/NODE` for each node, and then `labkit clock +70s`."
        ko: "FailedMount는 csi, NetworkNotReady는 cni, containerd.sock 오류는 cri의 문제입니다. 노드마다 `labkit fault start 이름/노드`를 실행한 뒤 `labkit clock +70s`를 실행하세요."
    explanation:
      en: "${first} was down on worker1, and ${second} on worker2. The pod's events and the node's Ready condition tell the three failures apart. A missing volume driver is the easiest to overlook, because its node stays Ready."
      ko: "worker1에서는 ${first}, worker2에서는 ${second}가 멈춰 있었습니다. 세 가지 장애는 Pod의 이벤트와 노드의 Ready 컨디션으로 구별할 수 있습니다. 볼륨 드라이버는 멈춰도 노드가 Ready이므로 가장 놓치기 쉽습니다."
    checks:
      - id: broken
        title: {en: You know what failed on each node, ko: 각 노드에서 무엇이 고장 났는지 안다}
        points: 5
        answer:
          form: {type: list, of: component, options: [cri, cni, csi], forEach: [worker1, worker2]}
          equals: "['${first}', '${second}']"
          penalty: 3
          freeTries: 1
      - id: recording
        title: {en: Each node runs a recorder with its own address and volume, ko: 노드마다 recorder가 자기 주소와 볼륨을 갖고 실행된다}
        points: 5
        after: [broken]
        runs: {of: daemonset/recorder, pods: 2, fields: {spec: {hostNetwork: false, volumes: [{csi: {}}]}}}
