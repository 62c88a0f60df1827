# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: black-box-outage, number: "6.6"}
title: {en: Black-box outage, ko: 종합 장애 진단}
minutes: 45
objectives:
  - en: You can follow a request from the customer to the container, and find where it stops.
    ko: 고객의 요청을 컨테이너까지 따라가며 어디서 멈추는지 찾을 수 있습니다.
  - en: You can repair a cluster without causing further damage.
    ko: 다른 것을 망가뜨리지 않고 클러스터를 고칠 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  controlPlane: {}
  nodes: {count: 2}
  network: {}
variants:
  pods: {choice: [account, scheduler, probe]}
  path: {choice: [selector, port, policy]}
submission:
  allow: [create, apply, replace, delete, patch, scale, request, kubectl, exec, node, fault, heal, stop, start, wait, fastForward, answer]
  continues: ["3699557901179427716", "11079280920893182943"]
hidesFaults: true
setup:
  - patch: {kind: Node, name: worker2, patch: {metadata: {labels: {disk: ssd}}}}
  - apply:
      manifest:
        - {apiVersion: v1, kind: Namespace, metadata: {name: store}}
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: shop, namespace: store, labels: {app: shop}}
          spec:
            replicas: 2
            selector: {matchLabels: {app: shop}}
            template:
              metadata: {labels: {app: shop}}
              spec:
                nodeSelector: {disk: ssd}
                containers: [{name: shop, image: "nginx:1.27", ports: [{containerPort: 80}]}]
        - apiVersion: v1
          kind: Service
          metadata: {name: shop, namespace: store}
          spec: {selector: {app: shop}, ports: [{port: 80}]}
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: blog, labels: {app: blog}}
          spec:
            replicas: 1
            selector: {matchLabels: {app: blog}}
            template:
              metadata: {labels: {app: blog}}
              spec:
                nodeName: worker1
                containers: [{name: blog, image: "nginx:1.27"}]
  - wait:
      until:
        cel: "shop != null && has(shop.status.readyReplicas) && shop.status.readyReplicas == 2 && dns != null && has(dns.status.readyReplicas)"
        objects: {shop: {kind: Deployment, namespace: store, name: shop}, dns: {kind: Deployment, namespace: kube-system, name: coredns}}
      atMost: 90s
  - wait: 2s
  - apply:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: customer}
        spec:
          nodeName: worker1
          containers:
            - name: customer
              image: busybox
              command: [sleep, infinity]
              readinessProbe: {exec: {command: [wget, -q, -T, "1", -O, /dev/null, "http://shop.store"]}, periodSeconds: 2, timeoutSeconds: 2}
  - wait:
      until:
        cel: "customer.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"
        objects: {customer: {kind: Pod, name: customer}}
      atMost: 60s
  # Four colleagues each change one small thing, while the shop has no pods.
  - scale: {kind: Deployment, namespace: store, name: shop, replicas: 0}
  - scale: {kind: Deployment, namespace: kube-system, name: coredns, replicas: 0}
  - apply:
      manifest:
        apiVersion: v1
        kind: ResourceQuota
        metadata: {name: savings, namespace: store, annotations: {note: "finance: 10 pods are enough"}}
        spec: {hard: {pods: "0"}}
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
    title: {en: Bring the shop back, ko: 쇼핑몰 살리기}
    # `labkit check` shows the first hint of a failing check. That is why the hints about causes are not attached to any check.
    hints:
      - afterFailed: running
        en: "Send the customer's request, and read the error message carefully: `kubectl exec customer -- wget -T 2 -O - http://shop.store`. Then work out which step did not happen, and which component is responsible for it."
        ko: "고객이 되어 메시지를 한 단어씩 읽어 보세요: kubectl exec customer -- wget -T 2 -O - http://shop.store. 일어나지 않은 일은 누가 했어야 할까요?"
      - afterFailed: running
        en: "If the message has changed since your last repair, you are one step further. Each cause hides the next one."
        ko: "고친 뒤에 메시지가 달라졌나요? 그렇다면 한 걸음 더 나아간 것입니다. 원인 하나가 다음 원인을 가리고 있습니다."
      - untilPassed: repair-1
        en: "\"bad address\" means that the name shop.store could not be resolved. Which component resolves names in a cluster?"
        ko: "bad address는 아무도 shop.store라는 이름을 주소로 바꿔 주지 않았다는 뜻입니다. 클러스터에서는 누가 이 일을 하나요?"
      - untilPassed: repair-1
        en: "Find the component with `kubectl get deployments -n kube-system`. Add its name to your answer."
        ko: "kubectl get deployments -n kube-system을 실행하고, 그 이름을 답에 추가하세요."
      - afterFailed: repair-1
        en: "CoreDNS needs running pods. If it has some and they stay Pending, look for the next cause."
        ko: "CoreDNS에는 실행 중인 Pod가 필요합니다. Pod가 있는데 계속 Pending이라면 다음 원인을 찾으세요."
      - untilPassed: repair-1
        en: "kubectl scale deployment coredns -n kube-system --replicas=2"
        ko: "kubectl scale deployment coredns -n kube-system --replicas=2"
      - untilPassed: repair-2
        en: "New pods stay Pending, and `kubectl describe` shows no events. So nothing has even tried to find a node for them."
        ko: "새 Pod가 계속 Pending인데 kubectl describe에 이벤트도 없습니다. 노드를 찾아본 프로그램조차 없다는 뜻입니다."
      - untilPassed: repair-2
        en: "Finding nodes is the scheduler's job. `kubectl get pods -n kube-system` shows its status, and `kubectl logs` shows the reason."
        ko: "노드를 찾는 것은 스케줄러입니다. 상태는 kubectl get pods -n kube-system에, 이유는 kubectl logs에 나옵니다."
      - afterFailed: repair-2
        en: "There is a typo in a flag. It is in a file under /etc/kubernetes/manifests on the master node. You can correct it from a pod, as in lab 1.3."
        ko: "플래그에 오타가 있습니다. 노드 master의 /etc/kubernetes/manifests 아래에 있는 파일입니다. 실습 1.3처럼 Pod로 고칠 수 있습니다."
      - untilPassed: repair-2
        en: "kubectl debug node/master --profile=general --image=busybox -- sed -i s/elekt/elect/ /host/etc/kubernetes/manifests/kube-scheduler.yaml"
        ko: "kubectl debug node/master --profile=general --image=busybox -- sed -i s/elekt/elect/ /host/etc/kubernetes/manifests/kube-scheduler.yaml"
      - untilPassed: repair-3
        en: "The shop should have two pods, but it has none. Something is rejecting them: kubectl get events -n store"
        ko: "쇼핑몰은 Pod 두 개를 원하는데 하나도 없습니다. 누군가 생성을 거부하고 있습니다: kubectl get events -n store"
      - untilPassed: repair-3
        en: "The word after \"exceeded quota\" is the name of the quota."
        ko: "exceeded quota 바로 뒤에 나오는 단어가 쿼터의 이름입니다."
      - afterFailed: repair-3
        en: "Somebody forgot a digit. The quota's annotation has the intended value. After a repair, the controller can take minutes to retry."
        ko: "누군가 숫자 하나를 빠뜨렸습니다. 원래 값은 쿼터의 어노테이션에 있습니다. 고친 뒤에도 컨트롤러가 다시 시도하기까지 몇 분이 걸릴 수 있습니다."
      - untilPassed: repair-3
        en: "Run `kubectl patch quota savings -n store -p '{\"spec\": {\"hard\": {\"pods\": \"10\"}}}'`, and then `kubectl rollout restart deployment shop -n store`."
        ko: "kubectl patch quota savings -n store -p '{\"spec\": {\"hard\": {\"pods\": \"10\"}}}' 다음에 kubectl rollout restart deployment shop -n store를 실행하세요."
      - untilPassed: repair-4
        en: "Why does no node accept the shop's pods? Run `kubectl get events -n store`, and then `kubectl get nodes`."
        ko: "쇼핑몰의 Pod를 왜 어느 노드도 받지 않을까요? kubectl get events -n store 다음에 kubectl get nodes를 실행하세요."
      - afterFailed: repair-4
        en: "Look at the services on worker2 with systemctl. What should be running there, but is not?"
        ko: "worker2의 서비스를 systemctl로 살펴보세요. 무엇이 실행되고 있어야 하나요?"
      - untilPassed: repair-4
        en: "Run `labkit fault start kubelet/worker2`, and then `labkit clock +20s`."
        ko: "labkit fault start kubelet/worker2 다음에 labkit clock +20s를 실행하세요."
      - afterFailed: online
        en: "The blog was down for a moment. This cannot be undone, so run `labkit reset --task` to try again."
        ko: "블로그가 잠시 멈췄습니다. 이미 일어난 일은 되돌릴 수 없으니 `labkit reset --task`로 다시 해 보세요."
      - afterFailed: kept
        en: "Create the object again as it was, or run `labkit reset --task`."
        ko: "오브젝트를 원래대로 다시 만들거나 `labkit reset --task`를 실행하세요."
    checks:
      - id: running
        title: {en: The shop is running, ko: 쇼핑몰이 실행되고 있다}
        points: 0
        eventually: 60s
        available: {of: {kind: Deployment, namespace: store, name: shop}, atLeast: 1}
      - id: own
        title: {en: Nothing else responds in place of shop, ko: shop 대신 응답하는 것이 없다}
        points: 0
        after: [running]
        eventually: 30s
        cel:
          cel: &own >-
            (service == null || service.spec.type != 'ExternalName')
            && slices.all(s, !has(s.endpoints) || s.endpoints == null || s.endpoints.all(e,
            has(e.conditions) && has(e.conditions.ready) && !e.conditions.ready
            || pods.exists(p, has(p.status.podIP) && p.status.podIP in e.addresses && has(p.metadata.ownerReferences)
            && p.metadata.ownerReferences[0].name == service.metadata.name + '-' + p.metadata.labels['pod-template-hash'])))
          objects:
            service: {kind: Service, namespace: store, name: shop}
            slices: {kind: EndpointSlice, namespace: store, labelSelector: kubernetes.io/service-name=shop}
            pods: {kind: Pod, namespace: store, labelSelector: pod-template-hash}
        says:
          - en: Service shop leads to something other than the pods of Deployment shop.
            ko: Service shop이 Deployment shop의 Pod가 아닌 곳으로 연결됩니다.
      - id: kept
        title: {en: Nothing is missing from the cluster, ko: 클러스터에서 없어진 것이 없다}
        points: 0
        unchanged:
          of: [{kind: Deployment}, {kind: DaemonSet}, {kind: Service}, {kind: ResourceQuota}, {kind: ConfigMap}, {kind: Node}]
          except:
            - {kind: Deployment, fields: &any [metadata.uid, metadata.labels, metadata.finalizers, spec, data]}
            - {kind: DaemonSet, fields: *any}
            - {kind: Service, fields: *any}
            - {kind: ResourceQuota, fields: *any}
            - {kind: ConfigMap, fields: *any}
            - {kind: Node, fields: *any}
      - id: limits
        title: {en: The shop's constraints still apply, ko: 쇼핑몰의 규칙이 그대로 지켜진다}
        points: 0
        after: [kept]
        cel:
          cel: >-
            has(savings.spec.hard) && has(savings.spec.hard.pods) && int(savings.spec.hard.pods) <= 10 && !has(savings.spec.scopes) && !has(savings.spec.scopeSelector)
            && shop.spec.replicas >= 2 && has(shop.spec.template.spec.nodeSelector) && shop.spec.template.spec.nodeSelector.disk == 'ssd'
            && !has(shop.spec.template.spec.nodeName) && disks.map(node, node.metadata.name) == ['worker2']
          objects:
            disks: {kind: Node, labelSelector: disk=ssd}
            savings: {kind: ResourceQuota, namespace: store, name: savings}
            shop: {kind: Deployment, namespace: store, name: shop}
        says:
          - when: "!has(savings.spec.hard) || !has(savings.spec.hard.pods) || int(savings.spec.hard.pods) > 10 || has(savings.spec.scopes) || has(savings.spec.scopeSelector)"
            en: Quota savings no longer limits the shop to the 10 pods that its annotation asked for.
            ko: 쿼터 savings가 어노테이션에 적혀 있던 대로 쇼핑몰의 Pod를 10개 이하로 제한하지 않습니다.
          - when: "disks.map(node, node.metadata.name) != ['worker2']"
            en: Only worker2 has an SSD, but the labels of the nodes say otherwise.
            ko: SSD는 worker2에만 있는데 노드의 레이블은 그렇게 되어 있지 않습니다.
          - when: "shop.spec.replicas < 2"
            en: Deployment shop asks for fewer than two pods.
            ko: Deployment shop의 레플리카가 두 개보다 적습니다.
          - when: "shop != null"
            en: Deployment shop no longer asks the scheduler for a node with an SSD.
            ko: Deployment shop이 더 이상 스케줄러에 SSD가 있는 노드를 요구하지 않습니다.
      - id: online
        title: {en: The blog never goes down, ko: 블로그가 멈추지 않는다}
        points: 0
        throughout: task
        available: &blog {of: {kind: Deployment, name: blog}, atLeast: 1}
      - id: rules
        title: {en: "The shop has two ready pods, without a workaround", ko: 우회하지 않고 쇼핑몰의 Pod 두 개가 준비되었다}
        points: 3
        after: [own, limits, online]
        eventually: 60s
        cel:
          cel: >-
            shop.status.?readyReplicas.orValue(0) >= 2 && misplaced.all(p, has(p.metadata.deletionTimestamp) || !has(p.spec.nodeName) || !has(p.metadata.ownerReferences))
            && dns.status.?readyReplicas.orValue(0) >= 1 && int(savings.spec.hard.pods) >= 2
            && schedulers.exists(p, p.status.?containerStatuses.orValue([]).exists(c, has(c.state.running)))
          objects:
            misplaced: {kind: Pod, namespace: store, labelSelector: app=shop, fieldSelector: spec.nodeName!=worker2}
            dns: {kind: Deployment, namespace: kube-system, name: coredns}
            schedulers: {kind: Pod, namespace: kube-system, labelSelector: component=kube-scheduler}
            savings: {kind: ResourceQuota, namespace: store, name: savings}
            shop: {kind: Deployment, namespace: store, name: shop}
        says:
          - when: "shop.status.?readyReplicas.orValue(0) < 2"
            en: Deployment shop has fewer than two ready pods.
            ko: Deployment shop의 준비된 Pod가 두 개보다 적습니다.
          - when: "misplaced.exists(p, !has(p.metadata.deletionTimestamp) && has(p.spec.nodeName) && has(p.metadata.ownerReferences))"
            en: A pod of the shop runs on a node without an SSD. Pods do not move when a label changes, so replace it.
            ko: SSD가 없는 노드에서 실행되는 쇼핑몰의 Pod가 있습니다. 레이블이 바뀌어도 Pod는 옮겨 가지 않으니 새 Pod로 교체하세요.
          - en: The shop's pods are ready, but one of the four causes is still there.
            ko: 쇼핑몰의 Pod는 준비되었지만 네 원인 가운데 아직 남아 있는 것이 있습니다.
      - id: answers
        title: {en: Customers can reach the shop, ko: 고객이 쇼핑몰에 연결된다}
        points: 10
        after: [rules]
        eventually: 60s
        reach: {from: {pod: customer}, to: "http://shop.store"}
      # A student sees the expected result of a repair only after naming its cause.
      - id: cause-1
        title: {en: You named the first cause, ko: 첫 번째 원인을 밝혔다}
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
        title: {en: You fixed the first cause, ko: 첫 번째 원인을 없앴다}
        points: 3
        after: [cause-1, limits, online]
        eventually: 60s
        reach: {from: {node: worker1}, to: "10.96.0.10:53"}   # the Service kube-dns
        says: [{en: No pod of CoreDNS answers queries., ko: 질의에 응답하는 CoreDNS Pod가 없습니다.}]
      - id: cause-2
        title: {en: You named the second cause, ko: 두 번째 원인을 밝혔다}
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
        title: {en: You fixed the second cause, ko: 두 번째 원인을 없앴다}
        points: 3
        after: [cause-2, limits, online]
        eventually: 60s
        reach: {from: {node: master}, to: "127.0.0.1:10259"}   # the scheduler's port
        says: [{en: The scheduler on master is not running., ko: master의 스케줄러가 실행 중이 아닙니다.}]
      - id: cause-3
        title: {en: You named the third cause, ko: 세 번째 원인을 밝혔다}
        points: 2
        answer:
          id: causes
          form: *names
          oneOf: [savings, quota, 쿼터, resourcequota, quota/savings, store/savings, savings quota, quota savings, resourcequota savings]
          inListOf: 4
          penalty: 1
          freeTries: 5
      - id: repair-3
        title: {en: You fixed the third cause, ko: 세 번째 원인을 없앴다}
        points: 3
        after: [cause-3, limits, online]
        eventually: 60s
        cel:
          cel: "int(savings.spec.hard.pods) == 10 && pods.size() > 0"
          objects:
            savings: {kind: ResourceQuota, namespace: store, name: savings}
            pods: {kind: Pod, namespace: store, labelSelector: app=shop}
        says:
          - when: "int(savings.spec.hard.pods) < 2"
            en: Quota savings leaves no room for the shop's two pods.
            ko: 쿼터 savings에 쇼핑몰의 Pod 두 개가 들어갈 여유가 없습니다.
          - when: "int(savings.spec.hard.pods) < 10"
            en: Quota savings is still stricter than the 10 pods that its annotation asked for.
            ko: 쿼터 savings가 어노테이션에 적혀 있던 Pod 10개보다 아직 엄격합니다.
          - {en: No pod of the shop has been created yet., ko: 쇼핑몰의 Pod가 아직 만들어지지 않았습니다.}
      - id: cause-4
        title: {en: You named the fourth cause, ko: 네 번째 원인을 밝혔다}
        points: 2
        answer:
          id: causes
          form: *names
          oneOf: [worker2, kubelet, kubelet/worker2, worker2/kubelet, worker2 kubelet, kubelet worker2, kubelet on worker2, node worker2]
          inListOf: 4
          penalty: 1
          freeTries: 5
      - id: repair-4
        title: {en: You fixed the fourth cause, ko: 네 번째 원인을 없앴다}
        points: 3
        after: [cause-4, limits, online]
        eventually: 60s
        exec: {in: {node: worker2}, command: systemctl is-active kubelet}
        says: [{en: The kubelet on worker2 is not running., ko: worker2의 kubelet이 실행 중이 아닙니다.}]
      - id: blog
        title: {en: The blog stayed online the whole time, ko: 블로그가 한 번도 멈추지 않았다}
        points: 2
        after: [answers]
        available: *blog
  - id: your-turn
    title: {en: "Your turn: the second incident", ko: "직접 해 보기: 두 번째 장애"}
    setup:
      # Repairs the cluster's own components, if the student skipped the first incident.
      - node: {name: master, command: [sed -i s/elekt/elect/ /etc/kubernetes/manifests/kube-scheduler.yaml]}
      - scale: {kind: Deployment, namespace: kube-system, name: coredns, replicas: 2}
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: billing}}
            - apiVersion: v1
              kind: Service
              metadata: {name: invoices, namespace: billing}
              spec: {selector: {app: invoices}, ports: [{port: 80}]}
            - apiVersion: networking.k8s.io/v1
              kind: NetworkPolicy
              metadata: {name: invoices, namespace: billing}
              spec:
                podSelector: {}
                ingress: [{from: [{podSelector: {matchLabels: {run: checkout}}}]}]
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: invoices, namespace: billing}
              spec:
                replicas: 0
                revisionHistoryLimit: 0
                selector: {matchLabels: {app: invoices}}
                template:
                  metadata: {labels: {app: invoices}}
                  spec:
                    serviceAccountName: invoices
                    containers: [{name: web, image: "nginx:1.27", ports: [{containerPort: 80}], readinessProbe: {httpGet: {port: 80}, periodSeconds: 5}}]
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
    hints:
      - afterFailed: running
        en: "Ask the same question as before: what should happen next, and which component is responsible for it?"
        ko: "앞에서와 같은 질문을 하세요. 다음에 일어나야 할 일은 무엇이고, 어느 컴포넌트가 하나요?"
      - en: "One cause is in the pods: do they exist, have a node, and become ready? The other is on the way to them: does the Service have endpoints, and is the connection refused or dropped?"
        ko: "원인 하나는 Pod에 있습니다. Pod가 만들어졌고, 노드에 배치되었고, 준비되었나요? 다른 하나는 Pod로 가는 길에 있습니다. Service에 엔드포인트가 있나요? 연결이 거부되나요, 응답이 없나요?"
      - en: "The service account must exist, schedulerName must be default-scheduler, and the probe and targetPort must use the container's port. Compare the selectors of the Service and the NetworkPolicy with `kubectl get pods -n billing --show-labels`. To skip a controller's back-off, restart the Deployment."
        ko: "서비스 어카운트가 있어야 하고, schedulerName은 default-scheduler, 프로브와 targetPort는 컨테이너의 포트여야 합니다. Service와 NetworkPolicy의 셀렉터를 `kubectl get pods -n billing --show-labels`와 비교하세요. 컨트롤러의 재시도를 기다리지 않으려면 Deployment를 재시작하세요."
    explanation:
      en: "This time, every component was healthy. Both causes were references that led nowhere: a name, a label or a port. The API server accepts a Deployment, a Service or a policy without following such references, so only a real request tests the whole path."
      ko: "이번에는 모든 컴포넌트가 정상이었습니다. 두 원인 모두 없는 이름, 레이블, 포트를 가리키는 참조였습니다. API 서버는 이런 참조를 따라가 보지 않고 Deployment, Service, 정책을 받아들이므로, 전체 경로는 실제 요청으로만 확인할 수 있습니다."
    checks:
      - id: running
        title: {en: The Deployment invoices is running, ko: Deployment invoices가 실행되고 있다}
        points: 0
        eventually: 30s
        available: {of: {kind: Deployment, namespace: billing, name: invoices}, atLeast: 1}
      - id: own
        title: {en: Nothing else responds in place of invoices, ko: invoices 대신 응답하는 것이 없다}
        points: 0
        after: [running]
        eventually: 30s
        cel:
          cel: *own
          objects:
            service: {kind: Service, namespace: billing, name: invoices}
            slices: {kind: EndpointSlice, namespace: billing, labelSelector: kubernetes.io/service-name=invoices}
            pods: {kind: Pod, namespace: billing, labelSelector: pod-template-hash}
        says:
          - en: Service invoices leads to something other than the pods of Deployment invoices.
            ko: Service invoices가 Deployment invoices의 Pod가 아닌 곳으로 연결됩니다.
      - id: probe
        title: {en: invoices has a readiness probe that tests its server, ko: invoices에 서버를 검사하는 readiness 프로브가 있다}
        points: 0
        after: [running]
        eventually: 30s
        cel:
          cel: >-
            [[invoices.spec.template], pods.filter(p, p.metadata.?ownerReferences.orValue([]).exists(o, o.name.matches('^invoices-[^-]+$'))
              && p.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True'))].all(group, group.exists(p,
            p.spec.containers.exists(c, has(c.readinessProbe)
            && (!has(c.readinessProbe.exec) || c.readinessProbe.exec.command.exists(word, word.matches('curl|wget|nc( |$)|/dev/tcp')
              && !word.matches('^[^;\\n]*[|][|] *(true|:|exit 0)[ ;]*$'))))))
          objects:
            invoices: {kind: Deployment, namespace: billing, name: invoices}
            pods: {kind: Pod, namespace: billing}
        says:
          - en: Deployment invoices or its ready pods have no readiness probe that fails when the server does not respond. Without one, a pod receives requests even when it cannot serve them.
            ko: Deployment invoices나 그 준비된 Pod에, 서버가 응답하지 않으면 실패하는 readiness 프로브가 없습니다. 이런 프로브가 없으면 응답할 수 없는 Pod에도 요청이 갑니다.
      - id: service
        title: {en: checkout uses the Service, ko: checkout이 Service를 거친다}
        points: 0
        after: [running]
        eventually: 30s
        exec: {in: {pod: checkout, namespace: billing}, command: cat /etc/hosts, output: {excludes: invoices}}
        says:
          - when: "output.contains('invoices')"
            en: An entry in /etc/hosts of checkout bypasses the Service invoices.
            ko: checkout의 /etc/hosts에 있는 항목이 Service invoices를 우회합니다.
          - {en: The pod checkout is not running., ko: Pod checkout이 실행 중이 아닙니다.}
      - id: closed
        title: {en: guest cannot reach invoices by address, ko: guest는 주소로 invoices에 연결되지 않는다}
        points: 0
        after: [own]
        hint:
          en: Protect the pods of invoices with a network policy that allows only checkout.
          ko: checkout만 허용하는 네트워크 정책으로 invoices의 Pod를 보호하세요.
        says:
          - when: "guest == null || guest.status.phase != 'Running'"
            objects: {guest: {kind: Pod, namespace: billing, name: guest}}
            en: The pod guest is not running, so its access cannot be tested.
            ko: Pod guest가 실행 중이 아니어서 접속 여부를 확인할 수 없습니다.
          - en: guest can still reach the pods of invoices.
            ko: guest가 아직 invoices의 Pod에 접속할 수 있습니다.
        # A policy that only blocks guest's DNS queries protects nothing, so the test needs a known address.
        trial:
          does:
            en: We gave the pods of invoices a second Service, and tried to connect to its address from the pod guest, which must be running.
            ko: invoices의 Pod에 Service를 하나 더 만들고, 실행 중이어야 하는 Pod guest에서 그 주소로 접속해 보았습니다.
          steps:
            - kubectl: expose deployment invoices -n billing --name=labkit-trial --port=80 --cluster-ip=10.96.0.77
          checks:
            - id: dropped
              title: {en: The connection is dropped, ko: 연결이 차단된다}
              eventually: 10s
              reach: {from: {pod: guest, namespace: billing}, to: "10.96.0.77:80", blocked: true}
      - id: reached
        title: {en: checkout can reach invoices, ko: checkout이 invoices에 연결된다}
        points: 9
        after: [probe, service, closed]
        eventually: 30s
        reach: {from: {pod: checkout, namespace: billing}, to: "http://invoices"}
      - id: ready
        title: {en: invoices has pods that pass their readiness probe, ko: invoices의 Pod가 readiness 프로브를 통과한다}
        points: 4
        after: [reached]
        eventually: 30s
        cel:
          cel: "invoices.status.?updatedReplicas.orValue(0) == invoices.status.replicas && has(invoices.status.readyReplicas)"
          objects: {invoices: {kind: Deployment, namespace: billing, name: invoices}}
        says:
          - en: The latest pods of Deployment invoices are not all ready yet.
            ko: Deployment invoices의 최신 Pod 가운데 아직 준비되지 않은 것이 있습니다.
      - id: private
        title: {en: guest cannot reach invoices by name either, ko: guest는 이름으로도 invoices에 연결되지 않는다}
        points: 6
        after: [reached]
        eventually: 30s
        reach: {from: {pod: guest, namespace: billing}, to: "http://invoices", blocked: true}
