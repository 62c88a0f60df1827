# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: black-box-outage, number: "6.6"}
title: {en: Black-box outage, ko: 종합 장애 진단}
minutes: 45
cluster: {preset: standard, controlPlane: {}}
variants:
  pods: {choice: [account, scheduler, probe]}
  path: {choice: [selector, port, policy]}
hidesFaults: true
setup:
  - patch: {kind: Node, name: worker2, patch: {metadata: {labels: {disk: ssd}}}}
  - apply: {file: shop-and-blog.yaml}
  - wait:
      until:
        cel: "shop != null && has(shop.status.readyReplicas) && shop.status.readyReplicas == 2 && dns != null && has(dns.status.readyReplicas)"
        objects: {shop: {kind: Deployment, namespace: store, name: shop}, dns: {kind: Deployment, namespace: kube-system, name: coredns}}
      atMost: 90s
  - wait: 2s
  - apply: setup/customer.yaml
  - wait:
      until:
        cel: "customer.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"
        objects: {customer: {kind: Pod, name: customer}}
      atMost: 60s
  # Four colleagues each change one small thing, while the shop has no pods.
  - scale: {kind: Deployment, namespace: store, name: shop, replicas: 0}
  - scale: {kind: Deployment, namespace: kube-system, name: coredns, replicas: 0}
  - apply: setup/savings.yaml
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: tuning, namespace: kube-system}
        spec:
          nodeName: master
          restartPolicy: Never
          tolerations: [{operator: Exists}]
          containers:
            - name: tuning
              image: busybox
              command: [sed, -i, s/--leader-elect=/--leader-elekt=/, /manifests/kube-scheduler.yaml]
              volumeMounts: [{name: manifests, mountPath: /manifests}]
          volumes: [{name: manifests, hostPath: {path: /etc/kubernetes/manifests}}]
  - wait: 10s
  - delete: {kind: Pod, name: tuning, namespace: kube-system, gracePeriodSeconds: 0}
  - stop: kubelet/worker2
  - wait: 70s
  - scale: {kind: Deployment, namespace: store, name: shop, replicas: 2}
  - wait: 20s
tasks:
  - id: repair
    # `labkit check` shows the first hint of a failing check. So the page does not attach the hints about causes to any check.
    checks:
      - id: running
        points: 0
        pods: {of: deployment/shop -n store, are: Ready, count: {atLeast: 1}}
      - id: limits
        points: 0
        all:
          - hide: wanted
            has: {of: quota/savings -n store, fields: {spec: {hard: {pods: {$atMost: 10}}}}}
          - has: {of: deployment/shop -n store, fields: {spec: {template: {spec: {nodeSelector: {disk: ssd}, nodeName: null}}}}}
          - has: {of: node/worker1, fields: {metadata: {labels: {disk: {$not: ssd}}}}}
      - id: online
        points: 0
        throughout: task
        pods: &blog {of: deployment/blog, are: Ready, count: {atLeast: 1}}
      - id: rules
        points: 3
        after: [running, limits, online]
        all:
          - pods: {of: deployment/shop -n store, are: Ready, on: worker2, count: {atLeast: 2}}
          - hide: facts
            pods: &dns {of: deployment/coredns -n kube-system, are: Ready, count: {atLeast: 1}}
          - hide: facts
            runs: pod/kube-scheduler-master -n kube-system
          - has: {of: endpoints/shop -n store, fields: {subsets: [{addresses: [{targetRef: {name: {$contains: shop-}}}]}]}}
      - id: answers
        points: 10
        after: [rules]
        reach: {from: pod/customer, to: "http://shop.store"}
      # A student sees the expected result of a repair only after naming its cause.
      - id: cause-1
        points: 2
        answer:
          id: causes
          form: &names
            type: list
            of: text
            pattern: '[a-z0-9/][a-z0-9/. -]*'
            expects:
              en: Give up to four names of objects, separated by commas.
              ko: 오브젝트 이름을 네 개까지 쉼표로 구분해 쓰세요.
          oneOf: [coredns, dns, kube-dns, deploy/coredns, coredns deployment, deployment coredns, kube-system/coredns, kube-system/kube-dns]
          inListOf: 4
          penalty: 1
          freeTries: 5
      - id: repair-1
        points: 3
        after: [cause-1, limits, online]
        pods: *dns
      - id: cause-2
        points: 2
        answer:
          id: causes
          form: *names
          oneOf:
            [kube-scheduler-master, kube-scheduler, scheduler, 스케줄러, kube-scheduler.yaml, /etc/kubernetes/manifests/kube-scheduler.yaml,
             po/kube-scheduler-master, pod kube-scheduler-master, kube-system/kube-scheduler-master, kube-system/kube-scheduler]
          inListOf: 4
          penalty: 1
          freeTries: 5
      - id: repair-2
        points: 3
        after: [cause-2, limits, online]
        runs: pod/kube-scheduler-master -n kube-system
      - id: cause-3
        points: 2
        answer:
          id: causes
          form: *names
          oneOf: [savings, quota, 쿼터, resourcequota, quota/savings, store/savings, savings quota, quota savings, resourcequota savings]
          inListOf: 4
          penalty: 1
          freeTries: 5
      - id: repair-3
        points: 3
        after: [cause-3, limits, online]
        all:
          - hide: wanted
            has: {of: quota/savings -n store, fields: {spec: {hard: {pods: "10"}}}}
          - pods: {of: deployment/shop -n store}
      - id: cause-4
        points: 2
        answer:
          id: causes
          form: *names
          oneOf: [worker2, kubelet, kubelet/worker2, worker2/kubelet, worker2 kubelet, kubelet worker2, kubelet on worker2, node worker2]
          inListOf: 4
          penalty: 1
          freeTries: 5
      - id: repair-4
        points: 3
        after: [cause-4, limits, online]
        up: kubelet/worker2
      - id: blog
        points: 2
        after: [answers]
        pods: *blog
  - id: your-turn
    setup:
      # Repairs the cluster's own components, if the student skipped the first incident.
      - node: {name: master, command: [sed -i s/elekt/elect/ /etc/kubernetes/manifests/kube-scheduler.yaml]}
      - scale: {kind: Deployment, namespace: kube-system, name: coredns, replicas: 2}
      - apply: {file: billing.yaml}
      - {only: {pods: [scheduler, probe]}, kubectl: create serviceaccount invoices -n billing}
      - only: {pods: scheduler}
        patch: {kind: Deployment, namespace: billing, name: invoices, patch: {spec: {template: {spec: {schedulerName: kube-scheduler}}}}}
      - only: {pods: probe}
        patch:
          kind: Deployment
          namespace: billing
          name: invoices
          type: strategic
          patch: {spec: {template: {spec: {containers: [{name: web, readinessProbe: {httpGet: {port: 8081}}}]}}}}
      - only: {path: selector}
        patch: {kind: Service, namespace: billing, name: invoices, patch: {spec: {selector: {track: stable}}}}
      - only: {path: port}
        patch: {kind: Service, namespace: billing, name: invoices, patch: {spec: {ports: [{port: 80, targetPort: 8080}]}}}
      - only: {path: policy}
        patch: {kind: NetworkPolicy, namespace: billing, name: invoices, patch: {spec: {ingress: [{from: [{podSelector: {matchLabels: {app: checkout}}}]}]}}}
      - wait: 2s
      - kubectl: run checkout -n billing --image=busybox -- sleep infinity
      - kubectl: run guest -n billing --image=busybox -- sleep infinity
      - scale: {kind: Deployment, namespace: billing, name: invoices, replicas: 2}
      - wait: 10s
    checks:
      - id: running
        points: 0
        pods: {of: deployment/invoices -n billing, are: Ready, count: {atLeast: 1}}
      - id: probe
        points: 0
        after: [running]
        trial:
          does: {en: We replaced the server of invoices with sleep., ko: invoices의 서버를 sleep으로 바꿨습니다.}
          steps:
            - kubectl: >-
                patch deployment invoices -n billing --type=json
                -p '[{"op": "add", "path": "/spec/template/spec/containers/0/command", "value": ["sleep", "infinity"]}]'
            - wait: 30s
          checks:
            - title: {en: A pod without a server is not ready, ko: 서버가 없는 Pod는 준비되지 않는다}
              pods: {of: deployment/invoices -n billing, container: {command: [sleep, infinity]}, are: Ready, count: 0}
      - id: closed
        points: 0
        after: [running]
        # A policy that only blocks guest's DNS queries protects nothing, so the test needs a known address.
        when: [{kubectl: expose deployment invoices -n billing --name=labkit-trial --port=80 --cluster-ip=10.96.0.77}]
        reach: {from: pod/guest -n billing, to: "10.96.0.77:80", blocked: true}
      - id: reached
        points: 9
        after: [probe, closed]
        all:
          - reach: {from: pod/checkout -n billing, to: "http://invoices"}
          - pods: {of: service/invoices -n billing, fields: {metadata: {ownerReferences: [{name: {$contains: invoices-}}]}}}
      - id: ready
        points: 4
        after: [reached]
        runs: deployment/invoices -n billing
      - id: private
        points: 6
        after: [reached]
        reach: {from: pod/guest -n billing, to: "http://invoices", blocked: true}
