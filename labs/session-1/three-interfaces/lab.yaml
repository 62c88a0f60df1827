# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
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
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2, plugins: [cri, cni, csi]}
variants:
  first: {choice: [cri, cni, csi]}
  second: {choice: [cri, cni, csi]}
hidesFaults: true
submission:
  allow: [create, apply, replace, delete, patch, scale, kubectl, node, exec, fault, heal, stop, start, wait, fastForward, answer]
  continues: ["13272097183345252428"]
setup:
  - apply:
      manifest:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: notes}
          spec:
            replicas: 0
            selector: {matchLabels: {app: notes}}
            template:
              metadata: {labels: {app: notes}}
              spec:
                nodeName: worker1
                containers: [{name: main, image: nginx, volumeMounts: [{name: data, mountPath: /data}]}]
                volumes: [{name: data, csi: {driver: hostpath.csi.k8s.io}}]
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: web}
          spec:
            replicas: 0
            selector: {matchLabels: {app: web}}
            template:
              metadata: {labels: {app: web}}
              spec:
                nodeName: worker1
                containers: [{name: main, image: nginx}]
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: agent}
          spec:
            replicas: 0
            selector: {matchLabels: {app: agent}}
            template:
              metadata: {labels: {app: agent}}
              spec:
                nodeName: worker1
                hostNetwork: true
                containers: [{name: main, image: nginx}]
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
        changed:
          of: {kind: Pod, labelSelector: app=notes}
          to: {spec: {volumes: [{csi: {}}]}, status: {phase: Running}}
          through: component
        says:
          - when: "pods.size() == 0"
            objects: {pods: {kind: Pod, labelSelector: app=notes}}
            en: Deployment notes has no pod.
            ko: Deployment notes에 Pod가 없습니다.
          - en: No pod of notes has started with its CSI volume yet. If it keeps waiting, `kubectl describe pod` gives the reason.
            ko: CSI 볼륨과 함께 시작된 notes의 Pod가 아직 없습니다. 계속 기다린다면 `kubectl describe pod`로 이유를 확인하세요.
      - id: order
        title: {en: You know the order of the calls, ko: 호출 순서를 안다}
        points: 4
        after: [runs]
        answer:
          id: order
          form: {type: list, of: choice, options: [ADD, NodePublishVolume, RunPodSandbox, StartContainer], length: 4}
          equals: "['NodePublishVolume', 'RunPodSandbox', 'ADD', 'StartContainer']"
          penalty: 2
          freeTries: 2
      - id: caller
        title: {en: You know who calls the network plugin, ko: 네트워크 플러그인을 누가 호출하는지 안다}
        points: 3
        after: [runs]
        answer: {id: caller, form: {type: component}, equals: "'cri'", penalty: 2}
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
        title: {en: agent got a pod while the network plugin was stopped, ko: 네트워크 플러그인이 멈춘 동안 agent의 Pod가 생겼다}
        points: 0
        changed: {of: {kind: Pod, labelSelector: app=agent}, how: created, while: {down: cni/worker1}}
        says:
          - en: No pod of agent was created while the network plugin of worker1 was stopped.
            ko: worker1의 네트워크 플러그인이 멈춘 동안 생긴 agent의 Pod가 없습니다.
      - id: web-too
        title: {en: web got a pod while the network plugin was stopped, ko: 네트워크 플러그인이 멈춘 동안 web의 Pod가 생겼다}
        points: 0
        after: [stopped]
        hint:
          en: With the plugin stopped, scale web to one replica. If it has a pod already, delete that pod to get a new one.
          ko: 플러그인을 멈춘 채 web의 레플리카를 1개로 늘리세요. 이미 Pod가 있다면 지워서 새로 만드세요.
        changed: {of: {kind: Pod, labelSelector: app=web}, how: created, while: {down: cni/worker1}}
        says:
          - en: No pod of web was created while the network plugin of worker1 was stopped.
            ko: worker1의 네트워크 플러그인이 멈춘 동안 생긴 web의 Pod가 없습니다.
      - id: waited
        title: {en: A pod had to wait for the network plugin, ko: Pod가 네트워크 플러그인을 기다렸다}
        points: 2
        after: [web-too]
        eventually: 30s
        event: {reason: NetworkNotReady}
        says:
          - en: The kubelet has not reported any pod that is waiting for the network.
            ko: kubelet이 네트워크를 기다리는 Pod를 보고한 적이 없습니다.
      - id: recovered
        title: {en: "The plugin is back, and the pods of web and agent are running", ko: 플러그인이 돌아왔고 web과 agent의 Pod가 실행된다}
        points: 2
        after: [waited]
        eventually: 30s
        cel:
          cel: >-
            node.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')
              && ['web', 'agent'].all(app, running.exists(p, p.metadata.labels.app == app))
          objects:
            node: {kind: Node, name: worker1}
            running: {kind: Pod, labelSelector: "app in (web,agent)", fieldSelector: status.phase=Running}
        says:
          - when: "!node.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"
            en: Node worker1 is not ready. Start the plugin if it is stopped, and give the kubelet twenty seconds.
            ko: 노드 worker1이 준비되지 않았습니다. 플러그인이 멈춰 있다면 시작하고 kubelet을 20초 기다리세요.
          - en: "No pod is running yet for ${['web', 'agent'].filter(app, !running.exists(p, p.metadata.labels.app == app))}."
            ko: "${['web', 'agent'].filter(app, !running.exists(p, p.metadata.labels.app == app))}에 실행 중인 Pod가 아직 없습니다."
      - id: address
        title: {en: You found the address of the agent, ko: agent의 주소를 찾았다}
        points: 2
        after: [waited]
        answer: {id: address, form: {type: text, shape: ip}, equals: "'10.0.0.11'", penalty: 1, freeTries: 2}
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
          id: broken
          form: {type: list, of: component, options: [cri, cni, csi], forEach: [worker1, worker2]}
          equals: "['${first}', '${second}']"
          penalty: 3
          freeTries: 1
      - id: reported
        title: {en: You did not mark a pod as running by hand, ko: Pod의 상태를 직접 Running으로 바꾸지 않았다}
        points: 0
        changed: {of: {kind: Pod, labelSelector: app=recorder}, field: status.phase, to: {status: {phase: Running}}, through: api, is: 0}
      - id: recording
        title: {en: Each node runs a recorder with its own address and volume, ko: 노드마다 recorder가 자기 주소와 볼륨을 갖고 실행된다}
        points: 5
        after: [broken, reported]
        eventually: 30s
        cel:
          cel: >-
            ['worker1', 'worker2'].all(node, pods.exists(p, p.status.phase == 'Running' && p.spec.nodeName == node
              && p.status.podIP != p.status.hostIP
              && p.spec.volumes.exists(v, has(v.csi) && p.spec.containers.exists(c, c.?volumeMounts.orValue([]).exists(m, m.name == v.name)))))
          objects: {pods: {kind: Pod, labelSelector: app=recorder}}
        says:
          - when: >-
              pods.exists(p, has(p.spec.hostNetwork)
                || !p.spec.volumes.exists(v, has(v.csi) && p.spec.containers.exists(c, c.?volumeMounts.orValue([]).exists(m, m.name == v.name))))
            en: A pod of recorder uses the host network or lacks its CSI volume. That avoids the failure, but the node stays broken.
            ko: 호스트 네트워크를 쓰거나 CSI 볼륨이 없는 recorder의 Pod가 있습니다. 장애를 피해 갈 뿐, 노드는 여전히 고장 난 상태입니다.
          - en: "No pod of recorder is running on ${['worker1', 'worker2'].filter(node, !pods.exists(p, p.status.phase == 'Running' && p.spec.nodeName == node))}."
            ko: "${['worker1', 'worker2'].filter(node, !pods.exists(p, p.status.phase == 'Running' && p.spec.nodeName == node))}에서 실행 중인 recorder의 Pod가 없습니다."
