# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: black-box-outage, number: "6.6"}
title: {en: Black-box outage, ko: 종합 장애 진단}
minutes: 45
objectives:
  - en: You can follow a request from the customer to the container, and find where it stops.
    ko: 고객의 요청을 컨테이너까지 따라가며 어디서 멈추는지 찾을 수 있습니다.
  - en: You can repair a cluster without causing further damage.
    ko: 다른 것을 망가뜨리지 않고 클러스터를 고칠 수 있습니다.
cluster: {preset: standard, controlPlane: {}}
variants:
  pods: {choice: [account, scheduler, probe]}
  path: {choice: [selector, port, policy]}
submission:
  continues: ["3699557901179427716", "11079280920893182943"]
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
    checks:
      - id: running
        points: 0
        pods: {of: deployment/shop -n store, are: Ready, count: {atLeast: 1}}
      - id: limits
        title: {en: The shop's constraints still apply, ko: 쇼핑몰의 규칙이 그대로 지켜진다}
        points: 0
        all:
          - has: {of: quota/savings -n store, fields: {spec: {hard: {pods: {$atMost: 10}}}}}
          - has: {of: deployment/shop -n store, fields: {spec: {template: {spec: {nodeSelector: {disk: ssd}, nodeName: null}}}}}
          - has: {of: node/worker1, fields: {metadata: {labels: {disk: {$not: ssd}}}}}
      - id: online
        points: 0
        throughout: task
        pods: &blog {of: deployment/blog, are: Ready, count: {atLeast: 1}}
      - id: rules
        title: {en: "The shop has two ready pods, without a workaround", ko: 우회하지 않고 쇼핑몰의 Pod 두 개가 준비되었다}
        points: 3
        after: [running, limits, online]
        all:
          - pods: {of: deployment/shop -n store, are: Ready, on: worker2, count: {atLeast: 2}}
          - pods: &dns {of: deployment/coredns -n kube-system, are: Ready, count: {atLeast: 1}}
          - runs: pod/kube-scheduler-master -n kube-system
          - has: {of: endpoints/shop -n store, fields: {subsets: [{addresses: [{targetRef: {name: {$contains: shop-}}}]}]}}
      - id: answers
        points: 10
        after: [rules]
        reach: {from: pod/customer, to: "http://shop.store"}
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
        pods: *dns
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
        runs: pod/kube-scheduler-master -n kube-system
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
        all:
          - has: {of: quota/savings -n store, fields: {spec: {hard: {pods: "10"}}}}
          - pods: {of: deployment/shop -n store}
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
        up: kubelet/worker2
      - id: blog
        points: 2
        after: [answers]
        pods: *blog
  - id: your-turn
    title: {en: "Your turn: the second incident", ko: "직접 해 보기: 두 번째 장애"}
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
        points: 0
        pods: {of: deployment/invoices -n billing, are: Ready, count: {atLeast: 1}}
      - id: probe
        title: {en: invoices has a readiness probe that tests its server, ko: invoices에 서버를 검사하는 readiness 프로브가 있다}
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
        title: {en: guest cannot reach invoices by address, ko: guest는 주소로 invoices에 연결되지 않는다}
        points: 0
        after: [running]
        # A policy that only blocks guest's DNS queries protects nothing, so the test needs a known address.
        when: [{kubectl: expose deployment invoices -n billing --name=labkit-trial --port=80 --cluster-ip=10.96.0.77}]
        reach: {from: pod/guest -n billing, to: "10.96.0.77:80", blocked: true}
      - id: reached
        title: {en: checkout reaches the Deployment invoices, ko: checkout이 Deployment invoices에 연결된다}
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
