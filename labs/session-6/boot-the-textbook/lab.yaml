# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: boot-the-textbook, number: "6.2"}
title: {en: "Boot the textbook's HA YAML", ko: 교재의 HA 클러스터 띄우기}
minutes: 25
objectives:
  - en: You can read a kubeadm file, and compare a cluster with it line by line.
    ko: kubeadm 파일을 읽고 클러스터가 그대로 만들어졌는지 한 줄씩 확인할 수 있습니다.
  - en: You can say what makes a cluster highly available, and prove it.
    ko: 무엇이 클러스터를 고가용성으로 만드는지 말하고, 직접 증명할 수 있습니다.
cluster:
  etcd: {members: 3}
  apiServer: {replicas: 3}
  controllerManager: {replicas: 3}
  scheduler: {replicas: 3}
  controlPlane: {}
  nodes: {count: 1}
variants:
  cause: {choice: [etcd, kubelet, scheduler]}
  machine: {choice: [master1, master2, master3]}
submission:
  continues: ["11073500065885583884", "18323771936246683097"]
setup:
  # This address looks wrong, but 10.96.0.0/12 ends at 10.111.255.255.
  - create:
      manifest:
        apiVersion: v1
        kind: Service
        metadata: {name: prices}
        spec: {clusterIP: 10.108.7.20, selector: {app: prices}, ports: [{port: 80}]}
  # The builder writes the manifests of two machines into the wrong directory.
  - create:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: builder2, namespace: kube-system}
          spec:
            nodeName: master2
            restartPolicy: Never
            tolerations: &all [{operator: Exists}]
            containers: &builder
              - name: builder
                image: busybox
                command: [sh, -c, "cd /host/etc/kubernetes && mkdir manifest && mv manifests/kube-*.yaml manifest/"]
                volumeMounts: [{name: host-root, mountPath: /host}]
            volumes: &host [{name: host-root, hostPath: {path: /}}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: builder3, namespace: kube-system}
          spec: {nodeName: master3, restartPolicy: Never, tolerations: *all, containers: *builder, volumes: *host}
  - wait:
      until:
        cel: "servers.endpoints.size() == 1 && leases.all(l, l.spec.holderIdentity.startsWith('master1'))"
        objects:
          servers: {kind: EndpointSlice, name: kubernetes}
          leases: {kind: Lease, namespace: kube-system}
      atMost: 90s
  - delete: {kind: Pod, name: builder2, namespace: kube-system, gracePeriodSeconds: 0}
  - delete: {kind: Pod, name: builder3, namespace: kube-system, gracePeriodSeconds: 0}
tasks:
  - id: plan
    title: {en: Compare the cluster with the plan, ko: 도면과 비교하기}
    hints:
      - afterFailed: defects
        en: "Two lines are fine, and two are not. One address looks wrong but is valid, because 10.96.0.0/12 goes up to 10.111.255.255."
        ko: "두 줄은 도면과 같고 두 줄은 다릅니다. 틀려 보이지만 맞는 주소가 하나 있습니다. 10.96.0.0/12는 10.111.255.255까지입니다."
      - afterFailed: defects
        en: "The NODE column shows where etcd runs. Also check whether the API server's certificate is valid for the name k8s-api.example.com."
        ko: "etcd가 어디서 실행되는지는 NODE 열에 나옵니다. 그리고 API 서버의 인증서에는 k8s-api.example.com이라는 이름이 있나요?"
      - afterFailed: address
        en: "The error message for 10.0.0.100 lists the addresses in the certificate. One of them begins with 10.96."
        ko: "10.0.0.100에 대한 오류 메시지에 인증서의 주소가 모두 나옵니다. 그중 하나가 10.96으로 시작합니다."
    checks:
      - id: defects
        title: {en: You found both defects, ko: 하자 두 개를 찾았다}
        points: 4
        answer:
          form:
            type: list
            of: choice
            length: 2
            options: [services, pods, etcd, names]
            aliases:
              services: [serviceSubnet]
              pods: [podSubnet]
              etcd: [external]
              names: [certSANs]
          equals: "['etcd', 'names']"
          anyOrder: true
          penalty: 2
          freeTries: 1
      - id: address
        title: {en: You found an address that the file does not contain, ko: 파일에 없는 주소를 찾았다}
        points: 2
        answer: {form: {type: text, shape: ip}, equals: "'10.96.0.1'", penalty: 1, freeTries: 2}
  - id: plug
    title: {en: Pull the plug, ko: 플러그 뽑기}
    hints:
      - afterFailed: servers
        en: "If `kubectl` gets no response, power the machine back on with `labkit fault heal`. Then count the API servers: kubectl get pods -n kube-system -o wide"
        ko: "`kubectl`이 응답하지 않나요? `labkit fault heal`로 머신의 전원을 다시 켜세요. 그런 다음 API 서버가 몇 개인지 세어 보세요: kubectl get pods -n kube-system -o wide"
      - afterFailed: servers
        en: "The kubelet reads the /etc/kubernetes/manifests directory. On master2 and master3, three files are in the wrong place. Compare the names of the directories letter by letter."
        ko: "kubelet은 /etc/kubernetes/manifests 디렉터리를 읽습니다. master2와 master3에는 파일 세 개가 다른 곳에 있습니다. 디렉터리 이름을 한 글자씩 비교해 보세요."
      - untilPassed: servers
        en: "Run `kubectl debug node/master2 --profile=general --image=busybox -- sh -c 'mv /host/etc/kubernetes/manifest/* /host/etc/kubernetes/manifests/'`. Then do the same for master3, and run `labkit clock +60s`."
        ko: "kubectl debug node/master2 --profile=general --image=busybox -- sh -c 'mv /host/etc/kubernetes/manifest/* /host/etc/kubernetes/manifests/'를 실행하세요. master3에도 똑같이 하고 labkit clock +60s를 실행하세요."
      - afterFailed: survives
        en: "The other machines need a moment to elect new leaders. Keep master1 off, and advance the clock by a minute."
        ko: "다른 머신이 새 리더를 뽑는 데 시간이 걸립니다. master1을 꺼 둔 채 시계를 1분 보내세요."
    checks:
      - id: servers
        title: {en: master2 and master3 each run the whole control plane, ko: master2와 master3에서 각각 컨트롤 플레인 전체가 실행된다}
        points: 4
        all:
          - runs: {of: pods -n kube-system -l tier=control-plane --field-selector spec.nodeName=master2, pods: 4}
          - runs: {of: pods -n kube-system -l tier=control-plane --field-selector spec.nodeName=master3, pods: 4}
          - has: service/prices   # Before the setup has run, the machines are complete, too.
      - id: created
        points: 0
        after: [servers]
        changed: {of: deployment/shop, how: created, while: {down: node/master1}}
      - id: survives
        points: 5
        after: [created]
        sometime: task
        while: {down: node/master1}
        pods: {of: deployment/shop, are: Ready, image: nginx, count: {atLeast: 1}}
  - id: your-turn
    title: {en: "Your turn: which plug must stay in?", ko: "직접 해 보기: 뽑으면 안 되는 플러그"}
    setup:
      # Completes the previous task, if the student skipped it or pointed the kubelet at another directory.
      - node:
          name: master2
          command: &complete
            - |
              cd /etc/kubernetes
              used=$(grep ^staticPodPath: /var/lib/kubelet/config.yaml | awk '{print $2}' | tr -d "\"'")
              if [ "$used" != /etc/kubernetes/manifests ]; then
                mkdir -p manifests; cp $used/* manifests/
                sed -i 's#^staticPodPath:.*#staticPodPath: /etc/kubernetes/manifests#' /var/lib/kubelet/config.yaml
                systemctl restart kubelet
              fi
              cp manifest/* manifests/; true
      - node: {name: master3, command: *complete}
      - wait: 15s
      - only: {cause: etcd}
        node:
          name: ${machine}
          command: ["cd /etc/kubernetes/pki/etcd && mv peer.key /root/ && crictl stop $(crictl ps -q --name etcd)"]
      - only: {cause: kubelet}
        node:
          name: ${machine}
          command: ["sed -i 's#^staticPodPath:.*#staticPodPath: /etc/kubelet.d#' /var/lib/kubelet/config.yaml && systemctl restart kubelet"]
      - only: {cause: scheduler}
        node:
          name: master1
          command: &upgrade ["[ $(hostname) = ${machine} ] || sed -i 's#--leader-elect=true#&\\n    - --port=0#' /etc/kubernetes/manifests/kube-scheduler.yaml"]
      - {only: {cause: scheduler}, node: {name: master2, command: *upgrade}}
      - {only: {cause: scheduler}, node: {name: master3, command: *upgrade}}
      - wait: 20s
      - only: {cause: scheduler}
        wait:
          until:
            cel: "pods.exists(p, has(p.status.containerStatuses) && !p.status.containerStatuses[0].ready)"
            objects: {pods: {kind: Pod, namespace: kube-system, labelSelector: component=kube-scheduler}}
          atMost: 90s
    hints:
      - afterFailed: complete
        en: "Count the working replicas of each component. Removing a replica that fails makes the list look healthy, but leaves you without a spare."
        ko: "컴포넌트마다 정상인 레플리카를 세어 보세요. 고장 난 레플리카를 없애면 목록은 깨끗해지지만 여분은 여전히 없습니다."
      - en: "If a pod crashes, read its log. If pods are missing, find out where that machine's kubelet looks for them. For the answer: etcd needs two of its three members, and the other components need one replica."
        ko: "Pod가 계속 죽으면 로그를 읽고, 아예 없으면 그 머신의 kubelet이 어디서 매니페스트를 찾는지 보세요. 답을 구할 때는 etcd에는 멤버 셋 중 둘이, 다른 컴포넌트에는 레플리카 하나가 필요하다는 점을 생각하세요."
      - en: "Compare /etc/kubernetes/manifests, /etc/kubernetes/pki/etcd and /var/lib/kubelet/config.yaml with a healthy machine. Look for a missing file in /root. Restart the kubelet if you change its configuration. A crashed container can take `labkit clock +5m` to restart."
        ko: "/etc/kubernetes/manifests, /etc/kubernetes/pki/etcd, /var/lib/kubelet/config.yaml을 정상인 머신과 비교하세요. 없어진 파일은 /root에서 찾아보세요. kubelet은 설정을 바꾼 뒤 재시작해야 합니다. 죽은 컨테이너가 다시 뜨려면 `labkit clock +5m`이 필요할 수 있습니다."
    explanation:
      en: "Redundancy hides the first failure, and the healthy machines become the ones that you cannot lose. With one etcd member down, the quorum needs both others; with two schedulers down, every new pod depends on the third. Monitor the number of healthy replicas, not only whether the cluster responds."
      ko: "이중화는 첫 번째 고장을 가립니다. 그때부터 꺼지면 안 되는 것은 오히려 정상인 머신입니다. etcd 멤버 하나가 멈추면 쿼럼에 나머지 둘이 모두 필요하고, 스케줄러 둘이 멈추면 새 Pod는 남은 하나에 달려 있습니다. 클러스터의 응답뿐 아니라 정상인 레플리카의 수도 모니터링하세요."
    checks:
      - id: complete
        title: {en: Each of the three machines runs a complete control plane, ko: 세 머신 모두에서 컨트롤 플레인 전체가 실행된다}
        points: 0
        always: 5s
        all:
          - runs: {of: pods -n kube-system -l tier=control-plane, pods: 12}
          - up: etcd
      - id: redundant
        title: {en: The cluster survives the failure of any one machine, ko: 어느 머신 한 대가 고장 나도 클러스터가 동작한다}
        points: 6
        after: [complete]
        trial:
          does:
            en: We powered off each machine in turn, and created a Deployment while it was off.
            ko: 머신의 전원을 한 대씩 차례로 끄고, 꺼진 동안 Deployment를 만들었습니다.
          steps:
            - fault: {id: plug1, powerOff: node/master1}
            - wait: 10s
            - kubectl: create deployment without-master1 --image=nginx
            - kubectl: rollout status deployment without-master1 --timeout=60s
            - heal: plug1
            - wait: 10s
            - fault: {id: plug2, powerOff: node/master2}
            - wait: 10s
            - kubectl: create deployment without-master2 --image=nginx
            - kubectl: rollout status deployment without-master2 --timeout=60s
            - heal: plug2
            - wait: 10s
            - fault: {id: plug3, powerOff: node/master3}
            - wait: 10s
            - kubectl: create deployment without-master3 --image=nginx
          checks:
            - runs: deployment/without-master3
      - id: fatal
        title: {en: You named the single points of failure, ko: 단일 장애점을 찾았다}
        points: 3
        after: [redundant]
        answer:
          form: {type: list, of: object, resource: nodes}
          equals: "['master1', 'master2', 'master3'].filter(name, (name == '${machine}') == ('${cause}' == 'scheduler'))"
          anyOrder: true
          penalty: 2   # After the repair, two candidates remain: the machines that were broken, and the others.
