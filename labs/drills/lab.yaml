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
objectives:
  - en: You can trace a symptom to its cause, and repair it without causing further damage.
    ko: 증상에서 출발해 원인을 찾고, 다른 것을 망가뜨리지 않고 고칠 수 있습니다.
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
    shop/frontend:1.4:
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
                    image: shop/frontend:1.4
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
                    image: shop/backend:2.1
                    ports: [{containerPort: 9090}]
                    resources: {requests: {cpu: 200m}, limits: {memory: 128Mi}}
                    readinessProbe: {httpGet: {path: /healthz, port: 9090}, initialDelaySeconds: 1, periodSeconds: 5}
                    livenessProbe: {httpGet: {path: /healthz, port: 9090}, initialDelaySeconds: 10}
                    volumeMounts: [{name: orders, mountPath: /data}]
                volumes: [{name: orders, persistentVolumeClaim: {claimName: orders}}]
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
        reach: {from: {labelSelector: app=customer}, to: "http://frontend.shop", body: {contains: Welcome to the shop}}
        hint:
          en: Send the customer's request, and read the error. Which step did not happen, and which component is responsible for it?
          ko: 고객의 요청을 직접 보내고 오류를 읽어 보세요. 어느 단계가 일어나지 않았고, 그 단계는 어느 컴포넌트가 맡고 있나요?
      - id: replicas
        title: {en: All replicas are ready and up to date, ko: 모든 레플리카가 최신 상태로 준비되어 있다}
        points: 2
        after: [serves]
        eventually: 60s
        cel:
          cel: >-
            frontend.spec.replicas >= 2 && backend.spec.replicas == 1
            && [frontend, backend].all(d, d.status.observedGeneration == d.metadata.generation
            && d.status.readyReplicas == d.spec.replicas && d.status.updatedReplicas == d.spec.replicas)
          objects: &deployments
            frontend: {kind: Deployment, namespace: shop, name: frontend}
            backend: {kind: Deployment, namespace: shop, name: backend}
        hint:
          en: The Deployments must run two frontend pods and one backend pod. Nothing replaces a pod that you started by hand.
          ko: Deployment가 frontend Pod 두 개와 backend Pod 한 개를 실행해야 합니다. 직접 띄운 Pod는 사라져도 다시 만들어지지 않습니다.
      - id: safeguards
        title: {en: The containers have their safeguards, ko: 컨테이너의 안전장치가 남아 있다}
        points: 2
        after: [serves]
        cel:
          cel: >-
            [frontend, backend].all(d, d.spec.template.spec.containers.exists(c, c.image.startsWith('shop/')
            && has(c.readinessProbe) && has(c.livenessProbe) && has(c.resources.requests.cpu) && has(c.resources.limits.memory)))
          objects: *deployments
        hint:
          en: Each container needs the shop's image, both probes, a CPU request and a memory limit. If you remove a setting instead of correcting it, you also lose its protection.
          ko: 컨테이너마다 쇼핑몰의 이미지, 두 가지 프로브, CPU 요청량, 메모리 제한이 있어야 합니다. 설정을 바로잡지 않고 지우면 그 설정이 막아 주던 문제도 막지 못합니다.
      - id: no-workaround
        title: {en: The shop runs without workarounds, ko: 쇼핑몰이 임시방편 없이 동작한다}
        points: 2
        after: [serves]
        cel:
          cel: >-
            [frontend, backend].all(d, !has(d.spec.template.spec.nodeName) && !has(d.spec.template.spec.tolerations)
            && !has(d.spec.template.spec.hostAliases))
            && frontend.spec.template.spec.nodeSelector.pool == 'web' && pool.all(n, n.metadata.labels.pool != 'web')
            && frontend.spec.template.spec.containers.all(c, !has(c.env) || c.env.all(e, !(e.name in ['BACKEND_URL', 'PAYMENT_KEY']) || has(e.valueFrom)))
            && settings.data.all(key, !settings.data[key].matches('[0-9]+([.-][0-9]+){3}'))
            && backend.spec.template.spec.serviceAccountName == 'backend'
            && backend.spec.template.spec.volumes.exists(v, has(v.persistentVolumeClaim))
          objects:
            frontend: {kind: Deployment, namespace: shop, name: frontend}
            backend: {kind: Deployment, namespace: shop, name: backend}
            settings: {kind: ConfigMap, namespace: shop, name: frontend}
            pool: {kind: Node, labelSelector: "pool,kubernetes.io/hostname!=worker1"}
        hint:
          en: A toleration, another node, volume or account, or a hard-coded address or value avoids the cause but leaves it in place. Undo the workaround, and compare the shop with the runbook.
          ko: 톨러레이션을 넣거나, 노드·볼륨·어카운트를 바꾸거나, 주소와 값을 하드코딩하면 원인을 피해 갈 뿐 원인은 그대로 남습니다. 임시방편을 되돌리고 런북과 비교하세요.
      - id: data
        title: {en: No order is lost, ko: 주문이 사라지지 않았다}
        points: 2
        after: [serves]
        exec: {in: {namespace: shop, labelSelector: app=backend}, command: cat /data/orders, output: {contains: "1001 tea\n1002 coffee\n1003 tea"}}
        hint:
          en: The backend also starts with an empty directory, but then the orders are missing. Give it the original data. If you deleted the data, run `labkit reset`.
          ko: backend는 빈 디렉터리로도 시작하지만 그러면 기존 주문이 없습니다. 원래 데이터를 연결하세요. 데이터를 지웠다면 `labkit reset`으로 다시 시작하세요.
      - id: isolated
        title: {en: Customers cannot reach the backend directly, ko: 고객이 backend에 직접 접속할 수 없다}
        points: 1
        after: [serves]
        exec: {in: {labelSelector: app=customer}, command: "curl -s -m 2 http://backend.shop || true", output: {excludes: "orders:"}}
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
        hint:
          en: A RoleBinding in `shop` has a subject other than this namespace's account `backend`. Even a subject that does not exist gets the role as soon as someone creates it. Remove the subject.
          ko: "`shop`의 RoleBinding에 이 네임스페이스의 `backend`가 아닌 대상이 있습니다. 지금은 없는 대상이라도 누군가 만드는 순간 그 권한을 얻습니다. 그 대상을 지우세요."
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
            quotas.exists(q, int(q.spec.hard.pods) <= 10)
            && shop.metadata.labels[?'pod-security.kubernetes.io/enforce'].orValue('') in ['baseline', 'restricted']
          objects: {quotas: {kind: ResourceQuota, namespace: shop}, shop: {kind: Namespace, name: shop}}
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
            && has(n.spec.taints) == (n.metadata.name == 'master'))
          objects: {nodes: {kind: Node}}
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
        hint:
          en: If you do a component's work by hand, the shop runs only until its next pod has to be replaced. Repair the component itself.
          ko: 컴포넌트가 할 일을 손으로 대신하면 다음에 Pod를 교체할 때 쇼핑몰이 다시 멈춥니다. 컴포넌트 자체를 고치세요.
