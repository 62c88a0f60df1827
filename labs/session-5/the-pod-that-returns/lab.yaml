# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: the-pod-that-returns, number: "5.6"}
title: {en: The pod that comes back, ko: 지워도 돌아오는 Pod}
minutes: 20
cluster: basic
variants:
  cause: {choice: [renamed, path, kubelet]}
  folder: {choice: [/etc/kubelet.d, /opt/outlet/pods, /srv/pods]}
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
    deletes: [pod/sale-worker1]
    checks:
      - id: deleted
        points: 2
        changed: {of: pod/sale-worker1, how: deleted, through: api}
      - id: restarted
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
        points: 2
        answer: {form: {type: text, shape: name}, equals: "'half-price.yaml'"}
  - id: stop
    checks:
      - id: with-a-pod
        points: 1
        sometime: task
        has:
          of: pods -A --field-selector spec.nodeName=worker1,status.phase!=Pending
          fields: {spec: {volumes: [{hostPath: {path: {$oneOf: [/, /etc, /etc/, {$contains: /etc/kubernetes}]}}}]}}
          count: {atLeast: 1}
        says: [{en: No pod that mounts the kubelet's manifests has run on worker1., ko: kubelet의 매니페스트를 마운트한 Pod가 worker1에서 실행된 적이 없습니다.}]
      - id: stopped
        points: 0
        after: [with-a-pod]
        # The sandbox stays if only the container is stopped.
        exec: &no-sale {in: node/worker1, command: crictl pods, output: {excludes: sale-worker1}}
      - id: gone
        points: 4
        after: [stopped]
        when: [{node: {name: worker1, command: [systemctl restart kubelet]}}, {wait: 25s}]
        exec: *no-sale
  - id: your-turn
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
    checks:
      - id: stopped
        points: 0
        exec: &no-coupon {in: node/worker2, command: crictl pods, output: {excludes: coupon-worker2}}
      - id: ended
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
