# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: the-first-pod, number: "1.1"}
title: {en: The first pod, ko: 첫 번째 Pod}
minutes: 15
objectives:
  - en: You can say which machine each cluster component runs on.
    ko: 클러스터의 각 프로그램이 어느 머신에서 실행되는지 말할 수 있습니다.
  - en: You can explain how a control plane that runs in pods is started, and what restarts it.
    ko: Pod로 실행되는 컨트롤 플레인이 어떻게 시작되고 누가 재시작하는지 설명할 수 있습니다.
cluster:
  preset: standard
  controlPlane: {}
variants:
  program: {choice: [kube-scheduler, kube-controller-manager]}
  folder: {choice: [old, backup, unused]}
submission:
  continues: ["13160434810710743939", "18173680603898123032"]
tasks:
  - id: map
    title: {en: Find all the components, ko: 모두 찾아보기}
    hints:
      - afterFailed: everywhere
        en: "The NODE column of `kubectl get pods -n kube-system -o wide` shows where each pod runs. One program appears three times."
        ko: "`kubectl get pods -n kube-system -o wide`의 NODE 열에 Pod가 실행되는 노드가 나옵니다. 세 번 나오는 프로그램이 하나 있습니다."
      - afterFailed: missing
        en: "Cross out each of the six names that appears at the start of a pod name. One is left."
        ko: "프로그램 여섯 개 가운데 Pod 이름의 앞부분에 나오는 것을 하나씩 지워 보세요. 하나가 남습니다."
      - untilPassed: missing
        en: "It is the program that starts the containers on its machine. Look for it in `labkit node worker1 -- ps -aux`."
        ko: "자기 머신의 컨테이너를 시작하는 프로그램입니다. `labkit node worker1 -- ps -aux`에서 찾아보세요."
      - afterFailed: range
        en: "Run `kubectl get node worker2 -o jsonpath='{.spec.podCIDR}'`. Include the prefix length, such as /24."
        ko: "`kubectl get node worker2 -o jsonpath='{.spec.podCIDR}'`를 실행하세요. 범위는 /24처럼 길이까지 써야 합니다."
    checks:
      - id: everywhere
        title: {en: You know which program has a pod on each node, ko: 모든 노드에 Pod가 있는 프로그램을 안다}
        points: 2
        answer:
          form: &programs {type: component, options: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, kube-proxy]}
          equals: "'kube-proxy'"
          penalty: 1
          freeTries: 1
      - id: missing
        title: {en: You know which program does not run in a pod, ko: Pod로 실행되지 않는 프로그램을 안다}
        points: 3
        answer:
          form: *programs
          equals: "'kubelet'"
          penalty: 2
          freeTries: 1
      - id: range
        title: {en: You found the pod address range of worker2, ko: worker2의 Pod가 받는 주소 범위를 찾았다}
        points: 2
        answer:
          form: {type: text, shape: cidr}
          equals: {cel: node.spec.podCIDR, objects: {node: node/worker2}}
          measuredWhen: "true"
          penalty: 1
          freeTries: 2
  - id: first
    title: {en: Kill the API server, ko: API 서버 죽이기}
    hints:
      - afterFailed: files
        en: "A pod that was created from a file is owned by a node, not by a ReplicaSet or a DaemonSet."
        ko: "파일로 만든 Pod의 소유자는 ReplicaSet이나 DaemonSet이 아니라 노드입니다."
      - afterFailed: files
        en: "Count the files that `labkit node master -- ls /etc/kubernetes/manifests` lists."
        ko: "`labkit node master -- ls /etc/kubernetes/manifests`가 출력한 줄을 세어 보세요."
      - afterFailed: restarted
        en: "Crash the API server's process with `labkit fault`, and then skip some time with `labkit clock`. kubectl cannot stop this process."
        ko: "`labkit fault`로 API 서버의 프로세스를 죽인 다음 `labkit clock`으로 시간을 조금 보내세요. kubectl로는 이 프로세스를 멈출 수 없습니다."
    checks:
      - id: files
        title: {en: You counted the pods that were created from files, ko: 파일로 만든 Pod의 수를 셌다}
        points: 3
        answer:
          form: {type: number}
          # The student may have added or removed a file.
          oneOf:
            cel: "[4, pods.filter(p, has(p.metadata.annotations) && 'kubernetes.io/config.mirror' in p.metadata.annotations).size()]"
            objects: {pods: pods -n kube-system}
          measuredWhen: "value[1] > value[0]"
          penalty: 2
          freeTries: 1
      - id: restarted
        title: {en: "The API server was killed and is running again", ko: "API 서버가 죽었다가 다시 실행된다"}
        points: 5
        eventually: 60s
        changed:
          of: pod/kube-apiserver-master -n kube-system
          to: {status: {containerStatuses: [{lastState: {terminated: {}}, state: {running: {}}}]}}
          through: component
        says: [{en: The kubelet has not reported a restart of the API server yet., ko: kubelet이 아직 API 서버의 재시작을 보고하지 않았습니다.}]
  - id: your-turn
    title: {en: "Your turn: bring back a missing program", ko: "직접 해 보기: 사라진 프로그램 되살리기"}
    setup:
      - node: {name: master, command: ["mkdir -p /root/${folder}"]}
      - only: {program: kube-scheduler}
        node: {name: master, command: ["mv /etc/kubernetes/manifests/kube-scheduler.yaml /root/${folder}/ || true"]}
      - only: {program: kube-controller-manager}
        node: {name: master, command: ["mv /etc/kubernetes/manifests/kube-controller-manager.yaml /root/${folder}/ || true"]}
      - wait: 15s
      - apply:
          manifest:
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: storefront}
            spec:
              selector: {matchLabels: {app: storefront}}
              template:
                metadata: {labels: {app: storefront}}
                spec: {containers: [{name: nginx, image: nginx}]}
    hints:
      - afterFailed: complete
        en: "Compare the pods in kube-system with those that you saw at first. What were they created from? A pod that you create with kubectl is no substitute: it needs a working control plane itself."
        ko: "kube-system의 Pod를 처음에 본 목록과 비교해 보세요. 그 Pod들은 무엇으로 만들어졌나요? kubectl로 만든 Pod는 컨트롤 플레인이 정상이어야 실행되므로 대신할 수 없습니다."
      - en: "A file is missing from /etc/kubernetes/manifests. Look for it: `labkit node master -- ls -R /root`"
        ko: "/etc/kubernetes/manifests에서 파일 하나가 없어졌습니다. 찾아보세요: `labkit node master -- ls -R /root`"
      - en: "Put the file back with `labkit node master -- mv /root/FOLDER/FILE /etc/kubernetes/manifests/`, and then run `labkit clock +30s`."
        ko: "`labkit node master -- mv /root/폴더/파일 /etc/kubernetes/manifests/`로 파일을 되돌린 다음 `labkit clock +30s`를 실행하세요."
    explanation:
      en: "The kubelet stopped ${program} when its file left the manifest directory, and started it when the file came back. You did not have to create storefront again: it had been waiting in etcd."
      ko: "kubelet은 매니페스트 디렉터리에서 파일이 없어지자 ${program}를 멈췄고, 파일이 돌아오자 다시 시작했습니다. storefront는 etcd에 저장된 채 기다리고 있었으므로 다시 만들 필요가 없었습니다."
    checks:
      - id: complete
        title: {en: The control plane is complete again, ko: 컨트롤 플레인이 다시 모두 갖춰졌다}
        points: 5
        runs: {of: pods -n kube-system -l tier=control-plane, pods: 4, fields: {metadata: {ownerReferences: [{kind: Node}]}}}
      - id: serves
        points: 4
        after: [complete]
        runs: deployment/storefront
