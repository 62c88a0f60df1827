# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: boot-the-textbook, number: "6.2"}
title: {en: "Boot the textbook's HA YAML", ko: 교재의 HA 클러스터 띄우기}
minutes: 25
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
    checks:
      - id: defects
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
        points: 2
        answer: {form: {type: text, shape: ip}, equals: "'10.96.0.1'", penalty: 1, freeTries: 2}
  - id: plug
    checks:
      - id: servers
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
    checks:
      - id: complete
        points: 0
        always: 5s
        all:
          - runs: {of: pods -n kube-system -l tier=control-plane, pods: 12}
          - up: etcd
      - id: redundant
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
        points: 3
        after: [redundant]
        answer:
          form: {type: list, of: object, resource: nodes}
          equals: "['master1', 'master2', 'master3'].filter(name, (name == '${machine}') == ('${cause}' == 'scheduler'))"
          anyOrder: true
          penalty: 2   # After the repair, two candidates remain: the machines that were broken, and the others.
