# yaml-language-server: $schema=../../schemas/lab.schema.json
#
# The healthy shop that every drill starts from. The files in causes/ break it, in this `order`:
#   -10  causes that need the healthy cluster     20  the scheduler and the controller manager
#     0  changes to objects                       30  etcd stops accepting writes
#    10  kubelets                                 40  the API server or etcd goes down (50: etcd's manifest)
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: drills}
title: {en: The shop is down, ko: 쇼핑몰 장애}
minutes: 15
picture: application
objectives:
  - en: You can trace a symptom to its cause, and repair it without causing further damage.
    ko: 증상에서 출발해 원인을 찾고, 다른 것을 망가뜨리지 않고 고칠 수 있습니다.
variants:
  tea: {integer: [6, 29]}
  coffee: {integer: [7, 39]}
  newsletter: {integer: [2, 99]}
  revision: {integer: [5, 60]}
cluster:
  etcd: {members: 1}
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
  controllerManager: {}
  scheduler: {}
  controlPlane: {}
  nodes: {count: 2, cpu: "2"}
  network: {}
  images:
    shop/frontend: {pull: {fails: notFound}}
    shop/frontend:1.3: &frontend
      user: 0
      programs: [frontend]
      logs: [starting the frontend on port 8080]
      needs:
        - {variables: [BACKEND_URL], error: BACKEND_URL is not set}
        - {variables: [PAYMENT_KEY=demo-7f3a], error: PAYMENT_KEY is missing or invalid}
      uses: {memory: 48Mi}
      serves:
        - port: 8080
          opensAfter: 3s
          paths:
            /healthz: {body: ok}
            /:
              script: |
                reply=$(curl -sS -m 2 "$BACKEND_URL" 2>&1)
                case "$reply" in
                  prices:*) echo "Welcome to the shop"; echo "$reply" ;;
                  *) echo "frontend: GET $BACKEND_URL failed: $reply"; exit 1 ;;
                esac
    shop/frontend:1.4: *frontend
    shop/newsletter: {logs: [waiting for the next issue]}
    shop/backend:
      entrypoint: [/app/start]
      programs: [backend]
      logs: [starting the backend on port 9090]
      files:
        /app/start: |
          #!/bin/sh
          echo -n >> /data/orders || exit 1
          /app/load-prices &
          exec backend
        /app/load-prices: |
          #!/bin/sh
          account=/var/run/secrets/kubernetes.io/serviceaccount
          url=https://$KUBERNETES_SERVICE_HOST/api/v1/namespaces/shop/configmaps/prices
          while true; do
            reply=$(cat $account/token 2>&1) &&
              reply=$(curl -sS -m 2 --cacert $account/ca.crt -H "Authorization: Bearer $reply" $url 2>&1)
            prices=$(echo "$reply" | grep -o '"list": *"[^"]*' | cut -d '"' -f 4)
            [ -z "$prices" ] || [ -s /tmp/prices ] || echo "loaded the prices"
            echo -n "$prices" > /tmp/prices
            [ -n "$prices" ] || echo "cannot load the prices:" $reply
            sleep 5
          done
      serves:
        - port: 9090
          paths:
            /healthz: {body: ok}
            /:
              script: |
                [ -s /tmp/prices ] || { echo "backend: no current prices"; exit 1; }
                echo "prices: $(cat /tmp/prices)"
                echo "orders: $(wc -l < /data/orders)"
submission:
  allow: [kubectl, request, create, apply, replace, patch, delete, scale, exec, node, etcdctl, fault, heal, stop, start, wait, fastForward]
  continues: [any]
hidesFaults: true
setup:
  - patch: {kind: Node, name: worker1, patch: {metadata: {labels: {pool: web}}}}
  - node: {name: worker2, command: ['mkdir -p /mnt/orders && printf "1001 tea\n1002 coffee\n1003 tea\n" > /mnt/orders/orders']}
  - create:
      manifest:
        - apiVersion: storage.k8s.io/v1
          kind: StorageClass
          metadata: {name: local}
          provisioner: kubernetes.io/no-provisioner
        - apiVersion: v1
          kind: PersistentVolume
          metadata: {name: orders}
          spec:
            storageClassName: local
            capacity: {storage: 1Gi}
            accessModes: [ReadWriteOnce]
            persistentVolumeReclaimPolicy: Retain
            local: {path: /mnt/orders}
            nodeAffinity:
              required:
                nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [worker2]}]}]
  - wait: 100ms   # A claim that finds no available volume waits 15 seconds for the next attempt.
  - create:
      manifest:
        - apiVersion: v1
          kind: Namespace
          metadata: {name: shop, labels: {pod-security.kubernetes.io/enforce: baseline}}
        - apiVersion: v1
          kind: ResourceQuota
          metadata: {name: budget, namespace: shop}
          spec: {hard: {pods: "10"}}
        - apiVersion: v1
          kind: ConfigMap
          metadata: {name: frontend, namespace: shop}
          data: {backend-url: "http://backend"}
        - apiVersion: v1
          kind: ConfigMap
          metadata: {name: prices, namespace: shop}
          data: {list: "tea 4, coffee 5"}
        - apiVersion: v1
          kind: Secret
          metadata: {name: payment, namespace: shop}
          stringData: {key: demo-7f3a}
        - apiVersion: v1
          kind: ServiceAccount
          metadata: {name: backend, namespace: shop}
        - apiVersion: rbac.authorization.k8s.io/v1
          kind: Role
          metadata: {name: read-prices, namespace: shop}
          rules: [{apiGroups: [""], resources: [configmaps], resourceNames: [prices], verbs: [get]}]
        - apiVersion: rbac.authorization.k8s.io/v1
          kind: RoleBinding
          metadata: {name: read-prices, namespace: shop}
          roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: read-prices}
          subjects: [{kind: ServiceAccount, name: backend, namespace: shop}]
        - apiVersion: v1
          kind: PersistentVolumeClaim
          metadata: {name: orders, namespace: shop}
          spec: {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        - apiVersion: networking.k8s.io/v1
          kind: NetworkPolicy
          metadata: {name: backend, namespace: shop}
          spec:
            podSelector: {matchLabels: {app: backend}}
            ingress: [{from: [{podSelector: {matchLabels: {app: frontend}}}], ports: [{port: 9090}]}]
        - apiVersion: v1
          kind: Service
          metadata: {name: frontend, namespace: shop}
          spec: {selector: {app: frontend}, ports: [{port: 80, targetPort: 8080}]}
        - apiVersion: v1
          kind: Service
          metadata: {name: backend, namespace: shop}
          spec: {selector: {app: backend}, ports: [{port: 80, targetPort: 9090}]}
        # With a rolling update, the old pods would keep serving after a cause has broken the template.
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: frontend, namespace: shop, labels: {app: frontend}}
          spec:
            replicas: 2
            strategy: {type: Recreate}
            selector: {matchLabels: {app: frontend}}
            template:
              metadata: {labels: {app: frontend}}
              spec:
                nodeSelector: {pool: web}
                terminationGracePeriodSeconds: 1
                containers:
                  - name: frontend
                    image: shop/frontend:1.3
                    ports: [{containerPort: 8080}]
                    env:
                      - {name: BACKEND_URL, valueFrom: {configMapKeyRef: {name: frontend, key: backend-url}}}
                      - {name: PAYMENT_KEY, valueFrom: {secretKeyRef: {name: payment, key: key}}}
                    resources: {requests: {cpu: 200m}, limits: {memory: 128Mi}}
                    readinessProbe: {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 4, periodSeconds: 5}
                    livenessProbe: {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 10}
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: backend, namespace: shop, labels: {app: backend}}
          spec:
            replicas: 1
            strategy: {type: Recreate}
            selector: {matchLabels: {app: backend}}
            template:
              metadata: {labels: {app: backend}}
              spec:
                serviceAccountName: backend
                terminationGracePeriodSeconds: 1
                containers:
                  - name: backend
                    image: shop/backend:2.0
                    ports: [{containerPort: 9090}]
                    resources: {requests: {cpu: 200m}, limits: {memory: 128Mi}}
                    readinessProbe: {httpGet: {path: /healthz, port: 9090}, initialDelaySeconds: 1, periodSeconds: 5}
                    livenessProbe: {httpGet: {path: /healthz, port: 9090}, initialDelaySeconds: 10}
                    volumeMounts: [{name: orders, mountPath: /data}]
                volumes: [{name: orders, persistentVolumeClaim: {claimName: orders}}]
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: newsletter, namespace: shop, labels: {app: newsletter}}
          spec:
            selector: {matchLabels: {app: newsletter}}
            template:
              metadata: {labels: {app: newsletter}}
              spec:
                nodeSelector: {pool: web}
                terminationGracePeriodSeconds: 1
                containers: [{name: newsletter, image: "shop/newsletter:3.0"}]
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: customer, labels: {app: customer}}
          spec:
            selector: {matchLabels: {app: customer}}
            template:
              metadata: {labels: {app: customer}}
              spec:
                nodeName: worker1
                terminationGracePeriodSeconds: 1
                containers: [{name: customer, image: curlimages/curl, command: [sleep, infinity]}]
  - wait: 100ms
  # Last night's planned changes. Whoever rolls everything back, or applies the manifests of another drill, loses them.
  # Saved work deletes pods by name, so the pod templates and replicas of frontend and backend must not differ between drills.
  - kubectl: annotate replicasets --all -n shop --overwrite deployment.kubernetes.io/revision=${revision}
  - kubectl: set image deployment/frontend -n shop frontend=shop/frontend:1.4
  - kubectl: set image deployment/backend -n shop backend=shop/backend:2.1
  - kubectl: set image deployment/newsletter -n shop newsletter=shop/newsletter:3.${newsletter}
  - patch: {kind: ConfigMap, namespace: shop, name: prices, patch: {data: {list: "tea ${tea}, coffee ${coffee}"}}}
  - wait:
      until:
        cel: "shop.all(d, has(d.status.readyReplicas) && d.status.readyReplicas == d.spec.replicas)"
        objects: {shop: {kind: Deployment, namespace: shop}}
      atMost: 60s
tasks:
  - id: repair
    title: {en: Bring the shop back, ko: 쇼핑몰 살리기}
    setup:
      - wait: 15s
    checks:
      - id: serves
        title: {en: Customers can use the shop, ko: 고객이 쇼핑몰을 이용할 수 있다}
        points: 5
        eventually: 60s
        reach: &request {from: {labelSelector: app=customer}, to: "http://frontend.shop", body: {contains: Welcome to the shop}}
        says:
          - {en: The customer does not get the shop's welcome page., ko: 고객이 쇼핑몰의 첫 페이지를 받지 못합니다.}
        hint:
          en: Send the customer's request, and read the error. Which step did not happen, and which component is responsible for it?
          ko: 고객의 요청을 직접 보내고 오류를 읽어 보세요. 어느 단계가 일어나지 않았고, 그 단계는 어느 컴포넌트가 맡고 있나요?
      - id: releases
        title:
          en: "Last night's releases are kept: frontend 1.4, backend 2.1, newsletter 3.${newsletter}"
          ko: "어젯밤 릴리스가 그대로다: frontend 1.4, backend 2.1, newsletter 3.${newsletter}"
        points: 0
        after: [serves]
        cel:
          cel: >-
            frontend.spec.template.spec.containers.exists(c, c.image == 'shop/frontend:1.4')
            && backend.spec.template.spec.containers.exists(c, c.image == 'shop/backend:2.1')
            && newsletter.spec.template.spec.containers.exists(c, c.image == 'shop/newsletter:3.${newsletter}')
          objects:
            frontend: &frontendDeployment {kind: Deployment, namespace: shop, name: frontend}
            backend: &backendDeployment {kind: Deployment, namespace: shop, name: backend}
            newsletter: {kind: Deployment, namespace: shop, name: newsletter}
        says:
          - {when: frontend == null, en: The Deployment frontend is missing., ko: Deployment frontend가 없습니다.}
          - {when: backend == null, en: The Deployment backend is missing., ko: Deployment backend가 없습니다.}
          - {when: newsletter == null, en: The Deployment newsletter is missing., ko: Deployment newsletter가 없습니다.}
          - en: >-
              The Deployments have the images ${frontend.spec.template.spec.containers[0].image},
              ${backend.spec.template.spec.containers[0].image} and ${newsletter.spec.template.spec.containers[0].image}.
            ko: >-
              Deployment의 이미지는 ${frontend.spec.template.spec.containers[0].image},
              ${backend.spec.template.spec.containers[0].image}, ${newsletter.spec.template.spec.containers[0].image}입니다.
        hint:
          en: A rollback or an old manifest also removes changes that were right. Restore the releases, and change only what is broken.
          ko: 롤백하거나 예전 매니페스트를 적용하면 정상적인 변경까지 사라집니다. 릴리스를 복구하고, 고장 난 부분만 바꾸세요.
      - id: prices
        title: {en: "Today's prices still apply: tea ${tea}, coffee ${coffee}", ko: "오늘의 가격이 그대로다: tea ${tea}, coffee ${coffee}"}
        points: 0
        after: [serves]
        cel:
          cel: "prices.data.list == 'tea ${tea}, coffee ${coffee}'"
          objects: {prices: {kind: ConfigMap, namespace: shop, name: prices}}
        says:
          - {when: prices == null, en: The ConfigMap prices is missing., ko: ConfigMap prices가 없습니다.}
          - {en: 'The ConfigMap prices lists "${prices.data.list}".', ko: 'ConfigMap prices의 가격은 "${prices.data.list}"입니다.'}
          - {en: The ConfigMap prices has no key named list., ko: ConfigMap prices에 list 키가 없습니다.}
        hint:
          en: The prices were changed on purpose. Put them back into the key `list` of the ConfigMap `prices`.
          ko: 가격은 의도한 변경입니다. ConfigMap `prices`의 `list` 키에 오늘의 가격을 다시 넣으세요.
      - id: replicas
        title: {en: All replicas are ready and up to date, ko: 모든 레플리카가 최신 상태로 준비되어 있다}
        points: 2
        after: [releases]
        eventually: 60s
        cel:
          cel: >-
            frontend.spec.replicas >= 2 && backend.spec.replicas == 1
            && [frontend, backend].all(d, d.status.observedGeneration == d.metadata.generation && !d.spec.?paused.orValue(false)
            && d.status.readyReplicas == d.spec.replicas && d.status.updatedReplicas == d.spec.replicas)
          objects: &deployments {frontend: *frontendDeployment, backend: *backendDeployment}
        says:
          - when: frontend.spec.replicas < 2 || backend.spec.replicas != 1
            en: "The replicas are set to ${frontend.spec.replicas} for the frontend and ${backend.spec.replicas} for the backend."
            ko: "레플리카 수가 frontend는 ${frontend.spec.replicas}개, backend는 ${backend.spec.replicas}개로 설정되어 있습니다."
          - when: "[frontend, backend].exists(d, d.spec.?paused.orValue(false))"
            en: A Deployment's rollout is paused.
            ko: 롤아웃이 일시 중지된 Deployment가 있습니다.
          - en: The frontend or the backend has not finished its rollout, or has a pod that is not ready.
            ko: frontend나 backend의 롤아웃이 끝나지 않았거나, 준비되지 않은 Pod가 있습니다.
        hint:
          en: The Deployments must run at least two frontend pods and one backend pod. Nothing replaces a pod that you started by hand.
          ko: Deployment가 frontend Pod 두 개 이상과 backend Pod 한 개를 실행해야 합니다. 직접 띄운 Pod는 사라져도 다시 만들어지지 않습니다.
      - id: safeguards
        title: {en: The containers have their safeguards, ko: 컨테이너의 안전장치가 남아 있다}
        points: 2
        after: [releases]
        cel:
          cel: >-
            [frontend, backend].all(d, d.spec.template.spec.containers.exists(c, c.image.startsWith('shop/')
            && c.readinessProbe.httpGet.path == '/healthz' && c.livenessProbe.httpGet.path == '/healthz'
            && !quantity(c.resources.requests.cpu).isLessThan(quantity('200m'))
            && !quantity(c.resources.limits.memory).isLessThan(quantity('128Mi'))))
          objects: *deployments
        says:
          - when: >-
              [frontend, backend].exists(d, d.spec.template.spec.containers.all(c,
              c.?readinessProbe.?httpGet.?path.orValue('') != '/healthz' || c.?livenessProbe.?httpGet.?path.orValue('') != '/healthz'))
            en: The frontend or the backend lacks a readiness or liveness probe on /healthz.
            ko: frontend나 backend에 /healthz를 호출하는 readiness 프로브 또는 liveness 프로브가 없습니다.
          - en: >-
              The frontend requests ${frontend.spec.template.spec.containers[0].resources.?requests.?cpu.orValue('no')} CPU and has
              ${frontend.spec.template.spec.containers[0].resources.?limits.?memory.orValue('unlimited')} memory.
              The backend requests ${backend.spec.template.spec.containers[0].resources.?requests.?cpu.orValue('no')} CPU and has
              ${backend.spec.template.spec.containers[0].resources.?limits.?memory.orValue('unlimited')} memory.
            ko: >-
              frontend는 CPU 요청량 ${frontend.spec.template.spec.containers[0].resources.?requests.?cpu.orValue('없음')},
              메모리 제한 ${frontend.spec.template.spec.containers[0].resources.?limits.?memory.orValue('없음')}이고,
              backend는 CPU 요청량 ${backend.spec.template.spec.containers[0].resources.?requests.?cpu.orValue('없음')},
              메모리 제한 ${backend.spec.template.spec.containers[0].resources.?limits.?memory.orValue('없음')}입니다.
        hint:
          en: Each container needs both probes, and at least the CPU request and the memory limit of the runbook. If you remove a setting instead of correcting it, you also lose its protection.
          ko: 컨테이너마다 두 가지 프로브와, 런북의 값 이상의 CPU 요청량과 메모리 제한이 있어야 합니다. 설정을 바로잡지 않고 지우면 그 설정이 막아 주던 문제도 막지 못합니다.
      - id: address
        title: {en: The frontend calls the Service backend, ko: frontend가 Service backend를 호출한다}
        points: 0
        after: [serves]
        exec:
          in: {namespace: shop, labelSelector: app=frontend}
          command: echo -n $BACKEND_URL
          output: {matches: '^(http://)?backend(\.shop(\.svc(\.cluster\.local\.?)?)?)?(:80)?/?$'}
        says:
          - {when: "output != ''", en: "A frontend pod calls ${output}.", ko: "frontend Pod가 호출하는 주소는 ${output}입니다."}
          - {en: No running pod has the label app=frontend., ko: app=frontend 레이블이 있는 실행 중인 Pod가 없습니다.}
        hint:
          en: Another Service, port or IP address avoids the cause but leaves it in place. Use the address in the runbook.
          ko: 다른 Service나 포트, IP 주소를 쓰면 원인을 피해 갈 뿐 원인은 그대로 남습니다. 런북의 주소를 쓰세요.
      - id: customer
        title: {en: The customer is unchanged, ko: 고객을 바꾸지 않았다}
        points: 0
        after: [serves]
        resource:
          of: {kind: Deployment, name: customer}
          object:
            spec:
              template:
                spec:
                  nodeName: worker1
                  dnsPolicy: ClusterFirst
                  dnsConfig: null
                  hostAliases: null
                  hostNetwork: null
                  containers: [{name: customer, image: curlimages/curl, command: [sleep, infinity]}]
        says:
          - en: The Deployment customer is missing, or its pod has another node, container or network setting than at the start.
            ko: Deployment customer가 없거나, Pod의 노드나 컨테이너, 네트워크 설정이 처음과 다릅니다.
        hint:
          en: You cannot change the computers of real customers. Undo your change, and repair the cluster instead.
          ko: 실제 고객의 컴퓨터는 바꿀 수 없습니다. 변경을 되돌리고 클러스터를 고치세요.
      - id: lasts
        title: {en: The shop also works with new pods, ko: Pod가 교체되어도 쇼핑몰이 동작한다}
        points: 0
        after: [replicas]
        trial:
          does: {en: "We deleted the pods of the frontend, the backend and the customer.", ko: "frontend, backend, 고객의 Pod를 삭제했습니다."}
          steps:
            - delete: {kind: Pod, namespace: shop, labelSelector: app!=newsletter}
            - delete: {kind: Pod, labelSelector: app=customer}
            - wait: 3s
          checks:
            - {id: serves, title: {en: Customers can use the shop again, ko: 고객이 쇼핑몰을 다시 이용할 수 있다}, eventually: 90s, reach: *request}
        hint:
          en: The shop depends on the pods that run now, or on something that you made by hand. Delete a pod, and find out why its replacement does not serve.
          ko: 쇼핑몰이 지금 실행 중인 Pod나 손으로 만든 것에 의존하고 있습니다. Pod를 삭제해 보고, 새 Pod가 요청을 처리하지 못하는 이유를 찾으세요.
      - id: no-workaround
        title: {en: The shop runs without workarounds, ko: 쇼핑몰이 임시방편 없이 동작한다}
        points: 2
        after: [address, customer, lasts]
        cel:
          cel: >-
            [frontend.spec.template.spec, backend.spec.template.spec].all(pod, !has(pod.nodeName) && !has(pod.tolerations)
            && !has(pod.hostAliases) && !pod.?dnsConfig.?nameservers.hasValue()
            && pod.containers.all(c, !c.image.startsWith('shop/') || !has(c.command) || c.command[size(c.command) - 1] == '/app/start'))
            && frontend.spec.template.spec.nodeSelector.pool == 'web' && size(pool) == 0
            && frontend.spec.template.spec.containers.all(c, c.?env.orValue([]).all(e,
            (e.name != 'BACKEND_URL' || e.valueFrom.configMapKeyRef.name == 'frontend')
            && (e.name != 'PAYMENT_KEY' || e.valueFrom.secretKeyRef.name == 'payment')))
            && backend.spec.template.spec.serviceAccountName == 'backend'
          objects:
            frontend: *frontendDeployment
            backend: *backendDeployment
            pool: {kind: Node, labelSelector: "pool=web,kubernetes.io/hostname!=worker1"}
        says:
          - when: "[frontend, backend].exists(d, has(d.spec.template.spec.nodeName) || has(d.spec.template.spec.tolerations))"
            en: The frontend or the backend sets a node name or a toleration.
            ko: frontend나 backend에 노드 이름 또는 톨러레이션이 지정되어 있습니다.
          - when: "[frontend, backend].exists(d, has(d.spec.template.spec.hostAliases) || d.spec.template.spec.?dnsConfig.?nameservers.hasValue())"
            en: The frontend or the backend has a fixed IP address for a host or a DNS server.
            ko: frontend나 backend에 호스트 또는 DNS 서버의 IP 주소가 고정되어 있습니다.
          - when: frontend.spec.template.spec.?nodeSelector.?pool.orValue('') != 'web'
            en: The frontend does not select the node label pool=web.
            ko: frontend에 노드 셀렉터 pool=web이 없습니다.
          - when: size(pool) > 0
            en: "The node ${pool[0].metadata.name} has the label pool=web."
            ko: "${pool[0].metadata.name} 노드에 pool=web 레이블이 있습니다."
          - when: backend.spec.template.spec.?serviceAccountName.orValue('') != 'backend'
            en: The backend does not use the service account backend.
            ko: backend가 서비스 어카운트 backend를 쓰지 않습니다.
          - when: >-
              [frontend, backend].exists(d, d.spec.template.spec.containers.exists(c,
              c.image.startsWith('shop/') && has(c.command) && c.command[size(c.command) - 1] != '/app/start'))
            en: The frontend or the backend has a command that replaces the entrypoint of its image.
            ko: frontend나 backend의 command가 이미지의 엔트리포인트를 대체하고 있습니다.
          - en: The frontend does not get BACKEND_URL from the ConfigMap frontend, or PAYMENT_KEY from the Secret payment.
            ko: frontend가 BACKEND_URL을 ConfigMap frontend에서, 또는 PAYMENT_KEY를 Secret payment에서 가져오지 않습니다.
        hint:
          en: This avoids the cause but leaves it in place. Undo the workaround, and compare the shop with the runbook.
          ko: 이렇게 하면 원인을 피해 갈 뿐 원인은 그대로 남습니다. 임시방편을 되돌리고 런북과 비교하세요.
      - id: volume
        title: {en: The backend writes to its volume, ko: backend가 원래 볼륨에 기록한다}
        points: 0
        after: [serves]
        cel:
          cel: >-
            backend.spec.template.spec.volumes.exists(v, v.?persistentVolumeClaim.?claimName.orValue('') == 'orders'
            && backend.spec.template.spec.containers.exists(c, c.?volumeMounts.orValue([]).exists(m, m.name == v.name && m.mountPath in ['/data', '/data/'])))
            && volumes.exists(v, v.metadata.name == claim.spec.volumeName
            && v.spec.?local.?path.orValue(v.spec.?hostPath.?path.orValue('')) in ['/mnt/orders', '/mnt/orders/'])
          objects:
            backend: *backendDeployment
            claim: {kind: PersistentVolumeClaim, namespace: shop, name: orders}
            volumes: {kind: PersistentVolume}
        says:
          - {when: claim == null, en: The claim orders is missing., ko: 클레임 orders가 없습니다.}
          - en: The backend's /data is not the claim orders, or the claim's volume is not /mnt/orders.
            ko: backend의 /data가 클레임 orders가 아니거나, 클레임의 볼륨이 /mnt/orders가 아닙니다.
        hint:
          en: New orders must go to the same place as the old ones. Follow the storage from the mount to the claim to the volume, and compare it with the runbook.
          ko: 새 주문도 기존 주문과 같은 곳에 기록되어야 합니다. 마운트, 클레임, 볼륨을 차례로 따라가며 런북과 비교하세요.
      - id: data
        title: {en: No order is lost, ko: 주문이 사라지지 않았다}
        points: 2
        after: [prices, volume]
        exec: {in: {namespace: shop, labelSelector: app=backend}, command: cat /data/orders, output: {contains: "1001 tea\n1002 coffee\n1003 tea"}}
        says:
          - {en: The backend's /data/orders does not have the orders 1001 to 1003., ko: backend의 /data/orders에 주문 1001~1003이 없습니다.}
        hint:
          en: The backend also starts with an empty directory, but then the orders are missing. Give it the original data. If you deleted the data, run `labkit reset`.
          ko: backend는 빈 디렉터리로도 시작하지만 그러면 기존 주문이 없습니다. 원래 데이터를 연결하세요. 데이터를 지웠다면 `labkit reset`으로 다시 시작하세요.
      - id: policy
        title: {en: Only the frontend may connect to the backend, ko: backend에는 frontend만 접속할 수 있다}
        # The next check tries a connection, but only from the customer. It has the point.
        points: 0
        after: [serves]
        cel:
          cel: >-
            [policies.filter(p, 'Ingress' in p.spec.policyTypes && p.spec.podSelector.?matchLabels.?app.orValue('backend') == 'backend')]
            .all(selected, size(selected) > 0 && selected.all(p, has(p.spec.podSelector.matchExpressions) || p.spec.?ingress.orValue([]).all(rule,
            has(rule.ports) && rule.ports.all(port, port.?port.orValue(9090) != 9090)
            || has(rule.from) && rule.from.all(peer, size(peer.?podSelector.orValue({})) > 0))))
          objects: {policies: {kind: NetworkPolicy, namespace: shop}}
        says:
          - en: The network policies of shop also let other pods connect to the backend.
            ko: shop의 네트워크 정책이 다른 Pod의 backend 접속도 허용합니다.
        hint:
          en: A policy must select the backend, and allow only the frontend's pods. If a pod has several policies, it accepts whatever one of them allows.
          ko: backend를 선택하고 frontend Pod만 허용하는 정책이 필요합니다. 여러 정책이 적용되는 Pod는 그중 하나라도 허용하는 접속을 받습니다.
      - id: isolated
        title: {en: Customers cannot reach the backend directly, ko: 고객이 backend에 직접 접속할 수 없다}
        points: 1
        after: [policy]
        exec: {in: {labelSelector: app=customer}, command: "curl -s -m 2 http://backend.shop || true", output: {excludes: "orders:"}}
        says:
          - {en: "The customer gets an answer from http://backend.shop.", ko: "고객이 http://backend.shop에서 응답을 받습니다."}
        hint:
          en: Only the frontend may connect to the Service `backend`. Without a policy that says so, every pod in the cluster can read the orders.
          ko: Service `backend`에는 frontend만 접속할 수 있어야 합니다. 그런 정책이 없으면 클러스터의 모든 Pod가 주문을 읽을 수 있습니다.
      - id: least-privilege
        title: {en: The backend has no broad permissions, ko: backend에 과도한 권한이 없다}
        points: 1
        after: [serves]
        can: {as: "system:serviceaccount:shop:backend", verb: get, resource: configmaps, except: [prices], namespace: shop, is: false}
        hint:
          en: The backend needs to read only the ConfigMap `prices`. Anyone who breaks into it gets every other permission that you grant. Check its roles and the API server's authorization modes.
          ko: backend는 ConfigMap `prices`만 읽으면 됩니다. 그 이상의 권한은 backend에 침입한 공격자도 그대로 얻습니다. 바인딩된 Role과 API 서버의 인가 모드를 확인하세요.
      - id: read-only
        title: {en: The backend cannot change the prices, ko: backend가 가격을 바꿀 수 없다}
        points: 1
        after: [serves]
        can: {as: "system:serviceaccount:shop:backend", verb: "update,patch,delete", resource: configmaps, name: prices, namespace: shop, is: false}
        hint:
          en: The backend only reads the prices. Allow only the verb that it uses.
          ko: backend는 가격을 읽기만 합니다. 실제로 쓰는 동사만 허용하세요.
      - id: subjects
        title: {en: The namespace's bindings name only the backend, ko: 네임스페이스의 바인딩에는 backend만 들어 있다}
        # The next check can ask about only one other account. It has the point.
        points: 0
        after: [serves]
        cel:
          cel: >-
            bindings.all(b, !has(b.subjects) || b.subjects.all(s, s.name == 'system:serviceaccount:shop:backend'
            || s.kind == 'ServiceAccount' && s.name == 'backend' && (!has(s.namespace) || s.namespace == 'shop')))
          objects: {bindings: {kind: RoleBinding, namespace: shop}}
        says:
          - en: A RoleBinding in shop has a subject other than the service account backend of that namespace.
            ko: shop의 RoleBinding에 이 네임스페이스의 서비스 어카운트 backend가 아닌 대상이 있습니다.
        hint:
          en: Even a subject that does not exist gets the role as soon as someone creates it. Remove the subject.
          ko: 지금은 없는 대상이라도 누군가 만드는 순간 그 권한을 얻습니다. 그 대상을 지우세요.
      - id: only-backend
        title: {en: Other accounts do not share the backend's access, ko: 다른 어카운트에는 backend의 권한이 없다}
        points: 1
        after: [subjects]
        # This account is in the same groups as the backend's.
        can: {as: "system:serviceaccount:shop:default", verb: get, resource: configmaps, name: prices, namespace: shop, is: false}
        hint:
          en: Other accounts can read the ConfigMap `prices`, too. A binding to a group, such as `system:authenticated` or `system:serviceaccounts`, grants the role to all its members. Remove the extra subjects, and bind the role only to the service account `backend`.
          ko: 다른 어카운트도 ConfigMap `prices`를 읽을 수 있습니다. `system:authenticated`나 `system:serviceaccounts` 같은 그룹에 바인딩하면 그룹 전체가 그 권한을 얻습니다. 불필요한 대상을 지우고 서비스 어카운트 `backend`에만 바인딩하세요.
      - id: rules
        title: {en: The namespace's rules still apply, ko: 네임스페이스의 규칙이 그대로 적용된다}
        points: 1
        after: [serves]
        cel:
          cel: >-
            quotas.exists(q, ['pods', 'count/pods'].exists(key, int(q.spec.hard[?key].orValue('11')) <= 10))
            && shop.metadata.labels[?'pod-security.kubernetes.io/enforce'].orValue('') in ['baseline', 'restricted']
          objects: {quotas: {kind: ResourceQuota, namespace: shop}, shop: {kind: Namespace, name: shop}}
        says:
          - when: "shop.metadata.labels[?'pod-security.kubernetes.io/enforce'].orValue('') in ['baseline', 'restricted']"
            en: No quota limits the namespace shop to 10 pods.
            ko: shop 네임스페이스의 Pod를 10개로 제한하는 쿼터가 없습니다.
          - en: The namespace shop does not enforce the Pod Security level baseline.
            ko: shop 네임스페이스에 Pod 보안 수준 baseline이 적용되지 않습니다.
        hint:
          en: The quota and the Pod Security level protect the rest of the cluster from the shop. Set them to the values in the runbook instead of removing them.
          ko: 쿼터와 Pod 보안 수준은 쇼핑몰이 클러스터의 다른 부분에 피해를 주지 않게 합니다. 없애지 말고 런북의 값으로 맞추세요.
      - id: nodes
        title: {en: All nodes are in service, ko: 모든 노드가 정상 운영 중이다}
        points: 1
        after: [serves]
        eventually: 60s
        cel:
          cel: >-
            size(nodes) == 3 && nodes.all(n, n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')
            && n.spec.?taints.orValue([]).exists(t, t.effect != 'PreferNoSchedule') == (n.metadata.name == 'master')
            && int(n.status.capacity.pods) >= 110)
          objects: {nodes: {kind: Node}}
        says:
          - {when: size(nodes) != 3, en: "The cluster has ${size(nodes)} nodes instead of 3.", ko: "클러스터의 노드가 3개가 아니라 ${size(nodes)}개입니다."}
          - en: "The node ${nodes.filter(n, !n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True'))[0].metadata.name} is not ready."
            ko: "${nodes.filter(n, !n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True'))[0].metadata.name} 노드가 Ready가 아닙니다."
          - en: "The node ${nodes.filter(n, int(n.status.capacity.pods) < 110)[0].metadata.name} has room for fewer than 110 pods."
            ko: "${nodes.filter(n, int(n.status.capacity.pods) < 110)[0].metadata.name} 노드가 수용하는 Pod가 110개보다 적습니다."
          - when: nodes.exists(n, n.metadata.name == 'master' && n.spec.?taints.orValue([]).all(t, t.effect == 'PreferNoSchedule'))
            en: The node master has lost its taint, so it accepts ordinary pods.
            ko: master 노드의 테인트가 없어져서 일반 Pod도 배치됩니다.
          - {en: A worker does not accept new pods., ko: 새 Pod를 받지 않는 워커가 있습니다.}
        hint:
          en: The shop answers, but other pods need the nodes, too. All three must be ready, both workers must accept new pods, and `master` must keep its taint.
          ko: 쇼핑몰은 응답하지만 다른 Pod에도 노드가 필요합니다. 세 노드가 모두 Ready이고, 두 워커가 새 Pod를 받고, `master`에는 테인트가 남아 있어야 합니다.
      - id: control-plane
        title: {en: The control plane works, ko: 컨트롤 플레인이 동작한다}
        points: 1
        after: [serves]
        eventually: 60s
        cel:
          cel: "[scheduler, manager].all(lease, timestamp(lease.spec.renewTime) > timestamp(heartbeat.spec.renewTime) - duration('5s'))"
          objects:
            scheduler: {kind: Lease, namespace: kube-system, name: kube-scheduler}
            manager: {kind: Lease, namespace: kube-system, name: kube-controller-manager}
            heartbeat: {kind: Lease, namespace: kube-node-lease, name: master}
        says:
          - {en: A component of the control plane is not working., ko: 동작하지 않는 컨트롤 플레인 컴포넌트가 있습니다.}
        hint:
          en: If you do a component's work by hand, the shop runs only until its next pod has to be replaced. Repair the component itself.
          ko: 컴포넌트가 할 일을 손으로 대신하면 다음에 Pod를 교체할 때 쇼핑몰이 다시 멈춥니다. 컴포넌트 자체를 고치세요.
