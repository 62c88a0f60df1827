# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: the-pod-that-returns, number: "5.6"}
title: {en: The pod that comes back, ko: 지워도 돌아오는 Pod}
minutes: 20
objectives:
  - en: You can recognize a static pod, and say what starts, restarts and stops it.
    ko: 정적 Pod를 알아보고, 누가 시작하고 재시작하고 멈추는지 말할 수 있습니다.
  - en: You can change a file on a node that you cannot log in to.
    ko: 로그인할 수 없는 노드의 파일을 고칠 수 있습니다.
cluster: basic
variants:
  cause: {choice: [renamed, path, kubelet]}
  folder: {choice: [/etc/kubelet.d, /opt/outlet/pods, /srv/pods]}
submission:
  continues: ["13837180854614210859", "16183758700197413801"]
setup:
  # A pod writes the manifest to the kubelet's directory on worker1, and then exits.
  - create: {file: installer.yaml}
  - wait:
      until:
        cel: "sale != null && has(sale.status.phase) && sale.status.phase == 'Running'"
        objects: {sale: {kind: Pod, name: sale-worker1}}
      atMost: 60s
  - delete: {kind: Pod, name: installer, namespace: kube-system, gracePeriodSeconds: 0}
  - wait: 5m
tasks:
  - id: delete
    title: {en: Delete it, ko: 지워 보기}
    hints:
      - afterFailed: deleted
        en: "Delete the pod with kubectl. If it is gone for good because you have already removed its file, `labkit reset --task` brings it back."
        ko: "kubectl로 Pod를 지우세요. 파일을 먼저 지워서 Pod가 아예 없어졌다면 `labkit reset --task`로 다시 시작하세요."
      - afterFailed: starts
        en: "Ask the container runtime, not the API server. If you add -a, it also lists containers that have exited."
        ko: "API 서버 말고 컨테이너 런타임에 물어보세요. -a를 붙이면 끝난 컨테이너도 나옵니다."
      - afterFailed: starts
        en: "Each line of `labkit node worker1 -- 'crictl ps -a | grep shop'` is one start."
        ko: "`labkit node worker1 -- 'crictl ps -a | grep shop'`의 한 줄이 시작 한 번입니다."
      - afterFailed: file
        en: "The kubelet on worker1 reads its static pods from a directory under /etc/kubernetes."
        ko: "worker1의 kubelet은 자기만의 Pod를 /etc/kubernetes 아래의 한 디렉터리에서 읽습니다."
      - afterFailed: file
        en: "labkit node worker1 -- ls /etc/kubernetes/manifests"
        ko: "labkit node worker1 -- ls /etc/kubernetes/manifests"
    checks:
      - id: deleted
        points: 2
        changed: {of: pod/sale-worker1, how: deleted, through: api}
      - id: restarted
        title: {en: The events or your answer show a restart of the container, ko: 이벤트나 답에 컨테이너의 재시작이 나타난다}
        points: 0
        eventually: 15s
        cel:
          # Some released submissions do not contain `crictl stop`. Their answer shows it, and the next check verifies that answer.
          cel: "started.map(e, e.count).sum() > 1 || ('starts' in answers && string(answers.starts).matches('^[2-9]'))"
          objects: {started: &started {kind: Event, fieldSelector: "involvedObject.name=sale-worker1,reason=Started"}}
        says:
          - en: The container of sale-worker1 has been running without interruption.
            ko: sale-worker1의 컨테이너가 한 번도 멈추지 않았습니다.
      - id: starts
        title: {en: You counted how many times the container was started, ko: 컨테이너가 몇 번 시작되었는지 셌다}
        points: 3
        after: [deleted, restarted]
        # Without `crictl stop` in the submission, the graded run has fewer starts.
        live: true
        answer:
          form: {type: number}
          equals:
            cel: "sale != null && has(sale.status.containerStatuses) ? sale.status.containerStatuses[0].restartCount + 1 : started.size() > 0 ? started[0].count : 0"
            objects:
              sale: pod/sale-worker1
              started: *started
          measuredWhen: "value > 1"
          penalty: 2
          freeTries: 1
      - id: file
        title: {en: You found the file that brings the pod back, ko: Pod를 되살리는 파일을 찾았다}
        points: 2
        answer: {form: {type: text, shape: name}, equals: "'half-price.yaml'"}
  - id: stop
    title: {en: End the sale, ko: 할인 끝내기}
    hints:
      - afterFailed: with-a-pod
        en: "`kubectl debug --help` has an example for a node."
        ko: "`kubectl debug --help`에 노드를 대상으로 하는 예제가 있습니다."
      - afterFailed: stopped
        en: "As long as the file exists, the kubelet runs the pod. Remove the file. In the debug pod, it is under /host."
        ko: "파일이 있는 한 kubelet은 Pod를 실행합니다. 파일을 지우세요. 디버그 Pod에서는 /host 아래에 있습니다."
      - afterFailed: stopped
        en: "`labkit task --commands` shows the commands."
        ko: "`labkit task --commands`로 명령을 볼 수 있습니다."
    checks:
      - id: with-a-pod
        title: {en: You started a pod on the node, ko: 노드에 Pod를 보냈다}
        points: 1
        sometime: task
        has:
          of: pods -A --field-selector spec.nodeName=worker1,status.phase!=Pending
          fields: {spec: {volumes: [{hostPath: {path: {$oneOf: [/, /etc, /etc/, {$contains: /etc/kubernetes}]}}}]}}
          count: {atLeast: 1}
        says: [{en: No pod that mounts the kubelet's manifests has run on worker1., ko: kubelet의 매니페스트를 마운트한 Pod가 worker1에서 실행된 적이 없습니다.}]
      - id: stopped
        title: {en: worker1 does not run the sale, ko: worker1에서 할인 Pod가 실행되지 않는다}
        points: 0
        after: [with-a-pod]
        # The sandbox stays if only the container is stopped.
        exec: &no-sale {in: node/worker1, command: crictl pods, output: {excludes: sale-worker1}}
      - id: gone
        title: {en: The sale pod is gone and does not come back, ko: 할인이 끝났고 다시 시작되지 않는다}
        points: 4
        after: [stopped]
        when: [{node: {name: worker1, command: [systemctl restart kubelet]}}, {wait: 25s}]
        exec: *no-sale
  - id: your-turn
    title: {en: "Your turn: the coupon that still works", ko: "직접 해 보기: 아직도 쓸 수 있는 쿠폰"}
    setup:
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: outlet}}
      - node:
          name: worker2
          command:
            - systemctl start kubelet
      - node:
          name: worker2
          command: ["mkdir -p /etc/kubernetes/manifests && cat > /etc/kubernetes/manifests/receipts.yaml"]
          stdin: |
            apiVersion: v1
            kind: Pod
            metadata: {name: receipts, namespace: outlet}
            spec:
              containers: [{name: receipts, image: "nginx:1.27"}]
      - node:
          name: worker2
          command: ["mkdir -p /etc/kubernetes/manifests && cat > /etc/kubernetes/manifests/spring.yaml"]
          stdin: |
            apiVersion: v1
            kind: Pod
            metadata: {name: coupon, namespace: outlet}
            spec:
              containers: [{name: coupon, image: "nginx:1.27"}]
      - only: {cause: renamed}
        node:
          name: worker2
          command:
            - mv /etc/kubernetes/manifests/spring.yaml /etc/kubernetes/manifests/receipts.yaml.bak
      - only: {cause: path}
        node:
          name: worker2
          command:
            - |
              mkdir -p ${folder}
              cp /etc/kubernetes/manifests/*.yaml ${folder}/
              sed -i 's#^staticPodPath:.*#staticPodPath: ${folder}#' /var/lib/kubelet/config.yaml
              systemctl restart kubelet
      - wait: 25s
      - only: {cause: kubelet}
        node:
          name: worker2
          command:
            - systemctl stop kubelet
      - only: {cause: [path, kubelet]}
        node:
          name: worker2
          command:
            - rm /etc/kubernetes/manifests/spring.yaml
      - {only: {cause: kubelet}, wait: 60s}
    hints:
      - en: "Which program has to notice that a manifest is gone, and where does it look?"
        ko: "매니페스트가 없어진 것은 어느 프로그램이 알아채야 하나요? 그 프로그램은 어디를 보나요?"
      - en: "On worker2, check that the kubelet is running (`systemctl status kubelet`), and read its configuration in /var/lib/kubelet/config.yaml. Do not trust the names of files."
        ko: "worker2에서 kubelet이 실행 중인지 확인하고(`systemctl status kubelet`), 설정 파일 /var/lib/kubelet/config.yaml을 읽어 보세요. 파일 이름은 믿지 마세요."
      - en: "If the kubelet is stopped, start it. Otherwise, search the directory that staticPodPath names with `grep -r coupon`, and move the file out of it."
        ko: "kubelet이 멈춰 있다면 시작하세요. 아니라면 staticPodPath의 디렉터리를 `grep -r coupon`으로 검색해서, 찾은 파일을 디렉터리 밖으로 옮기세요."
    explanation:
      en: "A static pod ends only when a running kubelet no longer finds it under staticPodPath. The kubelet reads every file there whose name does not begin with a dot, including backups. Stopping the kubelet does not stop its containers."
      ko: "정적 Pod는 실행 중인 kubelet이 staticPodPath에서 그 Pod를 더는 찾지 못할 때 끝납니다. kubelet은 이름이 점으로 시작하지 않는 파일을 백업 파일까지 모두 읽습니다. kubelet을 멈춰도 컨테이너는 멈추지 않습니다."
    checks:
      - id: stopped
        title: {en: "worker2 no longer has the coupon pod", ko: "worker2에 coupon Pod가 더는 없다"}
        points: 0
        exec: &no-coupon {in: node/worker2, command: crictl pods, output: {excludes: coupon-worker2}}
      - id: ended
        title: {en: Only the coupon pod is gone for good, ko: coupon Pod만 완전히 없어졌다}
        points: 2
        after: [stopped]
        when: [{node: {name: worker2, command: [systemctl restart kubelet]}}, {wait: 25s}]
        all:
          - exec: *no-coupon
          - exec: {in: node/worker2, command: crictl ps, output: {contains: receipts-worker2}}
      - id: unharmed
        points: 6
        after: [ended]
        all:
          - up: kubelet/worker2
          - runs: pod/receipts-worker2 -n outlet
