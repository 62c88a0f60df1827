# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: ask-the-cloud, number: "1.6"}
title: {en: Ask the cloud, ko: 클라우드에 요청하기}
minutes: 20
objectives:
  - en: You can say what the cloud controller manager does for Services and nodes.
    ko: 클라우드 컨트롤러 매니저가 Service와 노드를 위해 무슨 일을 하는지 말할 수 있습니다.
  - en: You can find out why a Service gets no external address.
    ko: Service가 외부 주소를 받지 못하는 이유를 찾을 수 있습니다.
cluster:
  preset: standard
  cloud: {}
  # The chapter's picture of a whole cluster comes from this lab, and needs the runtime and the metrics server.
  nodes: {count: 2, plugins: [cri]}
  metricsServer: {}
variants:
  cause: {choice: [taken, class, type]}
  team: {choice: [marketing, events, outlet]}
submission:
  continues: ["15847634627407827400"]
setup:
  - kubectl: create deployment shop --image=nginx --replicas=2
  - kubectl: rollout status deployment/shop
  - wait: 10s
tasks:
  - id: address
    title: {en: Get a public address, ko: 외부 주소 받기}
    hints:
      - afterFailed: stopped
        en: "Stop the component first, and then expose the Deployment. To start over, run `labkit reset --task`."
        ko: "컴포넌트를 먼저 멈춘 다음 Deployment를 노출하세요. 다시 하려면 `labkit reset --task`를 실행하세요."
      - afterFailed: balanced
        en: "Does `labkit status` show that every component is running? One that you have just started can take 20 seconds to become active."
        ko: "`labkit status`에서 모든 컴포넌트가 실행 중인가요? 방금 시작한 컴포넌트는 일하기까지 20초쯤 걸릴 수 있습니다."
      - afterFailed: finalizer
        en: "Look under `metadata` in `kubectl get service shop -o yaml`."
        ko: "`kubectl get service shop -o yaml`에서 `metadata` 아래를 보세요."
    checks:
      - id: stopped
        title: {en: You asked for a load balancer while the cloud controller manager was stopped, ko: 클라우드 컨트롤러 매니저가 멈춘 동안 로드 밸런서를 요청했다}
        points: 0
        changed:
          of: service/shop
          to: {spec: {type: LoadBalancer}, status: {loadBalancer: {ingress: null}}}
          while: {down: cloudControllerManager}
      - id: balanced
        title: {en: The cloud has created a load balancer for port 80 of the shop, ko: 클라우드가 shop의 80번 포트로 가는 로드 밸런서를 만들었다}
        points: 4
        after: [stopped]
        eventually: 30s
        changed:
          of: service/shop
          to: {spec: {selector: {app: shop}, ports: [{targetPort: 80}]}, status: {loadBalancer: {ingress: {$not: null}}}}
      - id: finalizer
        title: {en: You found the finalizer, ko: 파이널라이저를 찾았다}
        points: 3
        after: [balanced]
        answer: {form: {type: text, shape: name}, equals: "'service.kubernetes.io/load-balancer-cleanup'"}
  - id: machine
    title: {en: Delete a machine, ko: 머신 삭제하기}
    hints:
      - afterFailed: deleted
        en: "Delete the instance in the cloud, not the Node object. `labkit node worker1 -- cloud` lists the commands."
        ko: "Node 오브젝트가 아니라 클라우드의 인스턴스를 지우세요. `labkit node worker1 -- cloud`를 실행하면 명령 목록이 나옵니다."
      - afterFailed: noticed
        en: "The cluster needs about a minute to notice. Advance the clock. If you deleted the Node yourself, take that back with `labkit undo`."
        ko: "클러스터가 알아차리는 데 1분쯤 걸립니다. 시계를 앞으로 돌리세요. Node를 직접 지웠다면 `labkit undo`로 되돌리세요."
      - afterFailed: call
        en: "In the timeline, look for the first call from cloudControllerManager about worker2 after your DeleteInstance. Answer with the name of the call."
        ko: "타임라인에서 DeleteInstance 다음에 cloudControllerManager가 worker2에 대해 보낸 첫 호출을 찾아 그 이름을 답하세요."
    checks:
      - id: deleted
        title: {en: You deleted the instance of worker2, ko: worker2의 인스턴스를 지웠다}
        points: 4
        trace: {order: [{to: cloud/0, kind: DeleteInstance, fields: {node: worker2}}]}
        says: [{en: The cloud still has that instance., ko: 클라우드에 그 인스턴스가 아직 있습니다.}]
      - id: noticed
        title: {en: The cluster has removed the Node worker2 by itself, ko: 클러스터가 스스로 Node worker2를 지웠다}
        points: 0
        after: [deleted]
        eventually: 30s
        changed: {of: node/worker2, how: deleted, through: component}
      - id: call
        title: {en: You know how the cluster found out, ko: 클러스터가 어떻게 알아냈는지 안다}
        points: 4
        after: [noticed]
        answer:
          form:
            type: choice
            options: [CreateRoute, DeleteRoute, EnsureLoadBalancer, InstanceExists, InstanceMetadata, ListRoutes]
            aliases: {InstanceExists: ["InstanceExists *"], InstanceMetadata: ["InstanceMetadata *"]}
          equals: "'InstanceExists'"
          penalty: 2
          freeTries: 1
  - id: your-turn
    title: {en: "Your turn: open the ticket sale", ko: "직접 해 보기: 티켓 판매 시작하기"}
    setup:
      - kubectl: delete service tickets --ignore-not-found
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: "${team}"}}
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: tickets}
              spec:
                selector: {matchLabels: {app: tickets}}
                template:
                  metadata: {labels: {app: tickets}}
                  spec:
                    nodeName: worker1
                    containers: [{name: web, image: hashicorp/http-echo, args: ["-listen=:80", -text=tickets]}]
      - only: {cause: taken}
        apply:
          manifest:
            apiVersion: v1
            kind: Service
            metadata: {name: last-years-sale, namespace: "${team}", annotations: {note: No longer in use.}}
            spec: {type: LoadBalancer, loadBalancerIP: 192.0.2.80, selector: {app: last-years-sale}, ports: [{port: 80}]}
      - wait: 2s
      - only: {cause: taken}
        apply:
          manifest:
            apiVersion: v1
            kind: Service
            metadata: {name: tickets}
            spec: {type: LoadBalancer, loadBalancerIP: 192.0.2.80, selector: {app: tickets}, ports: [{port: 80}]}
      - only: {cause: class}
        apply:
          manifest:
            apiVersion: v1
            kind: Service
            metadata: {name: tickets}
            spec: {type: LoadBalancer, loadBalancerClass: example.com/rack, loadBalancerIP: 192.0.2.80, selector: {app: tickets}, ports: [{port: 80}]}
      - only: {cause: type}
        apply:
          manifest:
            apiVersion: v1
            kind: Service
            metadata: {name: tickets}
            spec: {type: NodePort, loadBalancerIP: 192.0.2.80, selector: {app: tickets}, ports: [{port: 80}]}
      - wait: 5s
    hints:
      - afterFailed: balanced
        en: "Did the cloud refuse, or was it never asked? The events in `kubectl describe service tickets` tell you."
        ko: "클라우드가 거부했나요, 아니면 요청조차 받지 못했나요? `kubectl describe service tickets`의 이벤트를 보면 알 수 있습니다."
      - en: "If there is a warning, list the cloud's load balancers. If there are no events, the controller ignores this Service: compare its spec with that of shop."
        ko: "경고가 있다면 클라우드의 로드 밸런서 목록을 보세요. 이벤트가 없다면 컨트롤러가 이 Service를 무시하는 것입니다. spec을 shop과 비교해 보세요."
      - en: "If an unused Service holds the address, delete it, and run `labkit clock +5m` for the next retry. Otherwise, recreate tickets with the type LoadBalancer, the same loadBalancerIP, and no loadBalancerClass."
        ko: "안 쓰는 Service가 주소를 차지하고 있다면 지우고, 재시도하도록 `labkit clock +5m`을 실행하세요. 아니라면 tickets를 다시 만드세요. 타입은 LoadBalancer로, loadBalancerIP는 그대로 두고 loadBalancerClass는 뺍니다."
    explanation:
      en: "The cloud controller manager acts only on Services of the type LoadBalancer, and leaves those with a loadBalancerClass to other controllers. A warning on a Service means that it has tried and failed. No events on a new Service mean that nobody has tried."
      ko: "클라우드 컨트롤러 매니저는 타입이 LoadBalancer인 Service만 처리하고, loadBalancerClass가 있으면 다른 컨트롤러에 맡깁니다. Service에 경고가 있으면 시도했다가 실패한 것이고, 새 Service에 이벤트가 없으면 아무도 시도하지 않은 것입니다."
    checks:
      - id: balanced
        title: {en: The cloud has created a load balancer for tickets, ko: 클라우드가 tickets의 로드 밸런서를 만들었다}
        points: 3
        eventually: 30s
        changed: {of: service/tickets, to: {status: {loadBalancer: {ingress: {$not: null}}}}, through: component}
        says: [{en: The cloud has given tickets no address., ko: 클라우드가 tickets에 주소를 주지 않았습니다.}]
      - id: address
        title: {en: The load balancer has the published address, ko: 로드 밸런서의 주소가 공지한 주소와 같다}
        points: 4
        after: [balanced]
        has: {of: service/tickets, fields: {status: {loadBalancer: {ingress: [{ip: 192.0.2.80}]}}}}
      - id: serves
        points: 3
        after: [address]
        reach: {from: node/worker1, to: "http://192.0.2.80", body: {contains: tickets}}
