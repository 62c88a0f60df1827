# yaml-language-server: $schema=../../schemas/lab.schema.json
#
# The healthy shop that every drill starts from. The files in causes/ break it, in this `order`:
#   -10  causes that need the healthy cluster     20  the scheduler and the controller manager
#     0  changes to objects                       30  etcd stops accepting writes
#    10  kubelets                                 40  the API server or etcd goes down (50: etcd's manifest)
apiVersion: labkit.dev/v1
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
  preset: standard
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
  controlPlane: {}
  nodes: {count: 2, cpu: "2"}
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
  - create: {file: shop.yaml}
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
        # The failure of `reach` would give the cause away. This one shows only what the customer sees.
        exec: {in: deployment/customer, command: "curl -sS -m 5 http://frontend.shop", output: {contains: Welcome to the shop}}
        says: [{en: The customer does not get the shop's welcome page., ko: 고객이 쇼핑몰의 첫 화면을 받지 못합니다.}]
        hint:
          en: Send the customer's request, and read the error. Which step did not happen, and which component is responsible for it?
          ko: 고객의 요청을 직접 보내고 오류를 읽어 보세요. 어느 단계가 일어나지 않았고, 그 단계는 어느 컴포넌트가 맡고 있나요?
      - id: releases
        title:
          en: "Last night's releases are kept: frontend 1.4, backend 2.1, newsletter 3.${newsletter}"
          ko: "어젯밤 릴리스가 그대로다: frontend 1.4, backend 2.1, newsletter 3.${newsletter}"
        points: 0
        after: [serves]
        all:
          - of: deployment/frontend -n shop
            has: {fields: {spec: {template: {spec: {containers: [{image: "shop/frontend:1.4"}]}}}}}
          - of: deployment/backend -n shop
            has: {fields: {spec: {template: {spec: {containers: [{image: "shop/backend:2.1"}]}}}}}
          - of: deployment/newsletter -n shop
            has: {fields: {spec: {template: {spec: {containers: [{image: "shop/newsletter:3.${newsletter}"}]}}}}}
        hint:
          en: A rollback or an old manifest also removes changes that were right. Restore the releases, and change only what is broken.
          ko: 롤백하거나 예전 매니페스트를 적용하면 정상적인 변경까지 사라집니다. 릴리스를 복구하고, 고장 난 부분만 바꾸세요.
      - id: prices
        title: {en: "Today's prices still apply: tea ${tea}, coffee ${coffee}", ko: "오늘의 가격이 그대로다: tea ${tea}, coffee ${coffee}"}
        points: 0
        after: [serves]
        has: {of: configmap/prices -n shop, fields: {data: {list: "tea ${tea}, coffee ${coffee}"}}}
        hint:
          en: The prices were changed on purpose. Put them back into the key `list` of the ConfigMap `prices`.
          ko: 가격은 의도한 변경입니다. ConfigMap `prices`의 `list` 키에 오늘의 가격을 다시 넣으세요.
      - id: replicas
        title: {en: All replicas are ready and up to date, ko: 모든 레플리카가 최신 상태로 준비되어 있다}
        points: 2
        after: [releases]
        all:
          - runs: {of: deployment/frontend -n shop, pods: {atLeast: 2}}
          - runs: {of: deployment/backend -n shop, pods: 1}
          - has: {of: deployments -n shop, fields: {spec: {paused: true}}, count: 0}
        hint:
          en: The Deployments must run at least two frontend pods and one backend pod. Nothing replaces a pod that you started by hand.
          ko: Deployment가 frontend Pod 두 개 이상과 backend Pod 한 개를 실행해야 합니다. 직접 띄운 Pod는 사라져도 다시 만들어지지 않습니다.
      - id: safeguards
        title: {en: The containers have their safeguards, ko: 컨테이너의 안전장치가 남아 있다}
        points: 2
        after: [releases]
        all:
          - has:
              of: deployment/frontend -n shop
              fields: &safeguards
                spec:
                  template:
                    spec:
                      containers:
                        - readinessProbe: {httpGet: {path: /healthz}}
                          livenessProbe: {httpGet: {path: /healthz}}
                          resources: {requests: {cpu: {$atLeast: 200m}}, limits: {memory: {$atLeast: 128Mi}}}
          - has: {of: deployment/backend -n shop, fields: *safeguards}
        hint:
          en: Each container needs both probes, and at least the CPU request and the memory limit of the runbook. If you remove a setting instead of correcting it, you also lose its protection.
          ko: 컨테이너마다 두 가지 프로브와, 런북의 값 이상의 CPU 요청량과 메모리 제한이 있어야 합니다. 설정을 바로잡지 않고 지우면 그 설정이 막아 주던 문제도 막지 못합니다.
      - id: address
        title: {en: The frontend calls the Service backend, ko: frontend가 Service backend를 호출한다}
        points: 0
        after: [serves]
        all:
          - runs: deployment/frontend -n shop
          - exec:
              in: deployment/frontend -n shop
              command: echo -n $BACKEND_URL
              output: {matches: '^(http://)?backend(\.shop(\.svc(\.cluster\.local\.?)?)?)?(:80)?/?$'}
        hint:
          en: Another Service, port or IP address avoids the cause but leaves it in place. Use the address in the runbook.
          ko: 다른 Service나 포트, IP 주소를 쓰면 원인을 피해 갈 뿐 원인은 그대로 남습니다. 런북의 주소를 쓰세요.
      - id: customer
        title: {en: The customer is unchanged, ko: 고객을 바꾸지 않았다}
        points: 0
        after: [serves]
        unchanged: {of: [deployment/customer .spec.template.spec]}
        hint:
          en: You cannot change the computers of real customers. Undo your change, and repair the cluster instead.
          ko: 실제 고객의 컴퓨터는 바꿀 수 없습니다. 변경을 되돌리고 클러스터를 고치세요.
      - id: lasts
        title: {en: The shop also works with new pods, ko: Pod가 교체되어도 쇼핑몰이 동작한다}
        points: 0
        after: [replicas]
        when: [{replacePods: pods -n shop -l app!=newsletter}, {replacePods: deployment/customer}]
        eventually: 90s
        reach: {from: deployment/customer, to: "http://frontend.shop", body: {contains: Welcome to the shop}}
        hint:
          en: The shop depends on the pods that run now, or on something that you made by hand. Delete a pod, and find out why its replacement does not serve.
          ko: 쇼핑몰이 지금 실행 중인 Pod나 손으로 만든 것에 의존하고 있습니다. Pod를 삭제해 보고, 새 Pod가 요청을 처리하지 못하는 이유를 찾으세요.
      - id: no-workaround
        title: {en: The shop runs without workarounds, ko: 쇼핑몰이 임시방편 없이 동작한다}
        points: 2
        after: [address, customer, lasts]
        all:
          - has:
              of: deployment/frontend -n shop
              fields: &plain
                spec:
                  template:
                    spec:
                      nodeName: null
                      tolerations: null
                      hostAliases: null
                      dnsConfig: {$not: {nameservers: {$not: null}}}
                      containers: [{image: {$contains: shop/}, command: {$oneOf: [null, [/app/start]]}}]
          - has: {of: deployment/backend -n shop, fields: *plain}
          - runs: {of: deployment/frontend -n shop, uses: configmap/frontend}
          - runs: {of: deployment/frontend -n shop, uses: secret/payment}
          - runs: {of: deployment/frontend -n shop, fields: {spec: {nodeSelector: {pool: web}}}}
          - runs: {of: deployment/backend -n shop, fields: {spec: {serviceAccountName: backend}}}
          - has: {of: nodes -l kubernetes.io/hostname!=worker1, fields: {metadata: {labels: {pool: {$not: web}}}}}
        hint:
          en: This avoids the cause but leaves it in place. Undo the workaround, and compare the shop with the runbook.
          ko: 이렇게 하면 원인을 피해 갈 뿐 원인은 그대로 남습니다. 임시방편을 되돌리고 런북과 비교하세요.
      - id: volume
        title: {en: The backend writes to its volume, ko: backend가 원래 볼륨에 기록한다}
        points: 0
        after: [serves]
        all:
          - runs: {of: deployment/backend -n shop, mounts: {/data: pvc/orders}}
          - has:
              of: persistentvolumes
              count: 1
              fields:
                status: {phase: Bound}
                spec:
                  claimRef: {name: orders}
                  $oneOf: [{local: &directory {path: {$oneOf: [/mnt/orders, /mnt/orders/]}}}, {hostPath: *directory}]
            says: [{en: The volume of the claim orders is not /mnt/orders., ko: 클레임 orders의 볼륨이 /mnt/orders가 아닙니다.}]
        hint:
          en: New orders must go to the same place as the old ones. Follow the storage from the mount to the claim to the volume, and compare it with the runbook.
          ko: 새 주문도 기존 주문과 같은 곳에 기록되어야 합니다. 마운트, 클레임, 볼륨을 차례로 따라가며 런북과 비교하세요.
      - id: data
        title: {en: No order is lost, ko: 주문이 사라지지 않았다}
        points: 2
        after: [prices, volume]
        exec: {in: deployment/backend -n shop, command: cat /data/orders, output: {contains: "1001 tea\n1002 coffee\n1003 tea"}}
        hint:
          en: The backend also starts with an empty directory, but then the orders are missing. Give it the original data. If you deleted the data, take that back with `labkit undo`.
          ko: backend는 빈 디렉터리로도 시작하지만 그러면 기존 주문이 없습니다. 원래 데이터를 연결하세요. 데이터를 지웠다면 `labkit undo`로 되돌리세요.
      - id: policy
        title: {en: Only the frontend may connect to the backend, ko: backend에는 frontend만 접속할 수 있다}
        points: 0
        after: [serves]
        any:
          - reach: {from: deployment/newsletter -n shop, to: "backend.shop:80", blocked: true}
          # A right repair can leave the newsletter without a pod.
          - pods: {of: deployment/newsletter -n shop, are: Running, count: 0}
        says: [{en: No policy blocks connections from the newsletter to the backend., ko: newsletter가 backend에 접속하는 것을 막는 정책이 없습니다.}]
        hint:
          en: A policy must select the backend, and allow only the frontend's pods. If a pod has several policies, it accepts whatever one of them allows.
          ko: backend를 선택하고 frontend Pod만 허용하는 정책이 필요합니다. 여러 정책이 적용되는 Pod는 그중 하나라도 허용하는 접속을 받습니다.
      - id: isolated
        title: {en: Customers cannot reach the backend directly, ko: 고객이 backend에 직접 접속할 수 없다}
        points: 1
        after: [policy]
        reach: {from: deployment/customer, to: "backend.shop:80", blocked: true}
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
        any:
          - has:
              of: rolebindings -n shop
              fields:
                subjects:
                  $each: {name: {$oneOf: [backend, "system:serviceaccount:shop:backend"]}, namespace: {$oneOf: [shop, null]}}
          - gone: rolebindings -n shop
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
        all:
          - has:
              of: resourcequotas -n shop
              count: {atLeast: 1}
              fields: {spec: {hard: {$oneOf: [{pods: {$atMost: 10}}, {count/pods: {$atMost: 10}}]}}}
          - has:
              of: namespace/shop
              fields: {metadata: {labels: {pod-security.kubernetes.io/enforce: {$oneOf: [baseline, restricted]}}}}
        hint:
          en: The quota and the Pod Security level protect the rest of the cluster from the shop. Set them to the values in the runbook instead of removing them.
          ko: 쿼터와 Pod 보안 수준은 쇼핑몰이 클러스터의 다른 부분에 피해를 주지 않게 합니다. 없애지 말고 런북의 값으로 맞추세요.
      - id: nodes
        title: {en: All nodes are in service, ko: 모든 노드가 정상 운영 중이다}
        points: 1
        after: [serves]
        all:
          - has: {of: nodes, count: 3, fields: {status: {conditions: [{type: Ready, status: "True"}], capacity: {pods: {$atLeast: 110}}}}}
          - has: {of: nodes -l kubernetes.io/hostname!=master, fields: {spec: {taints: {$each: {effect: PreferNoSchedule}}}}}
          - has: {of: node/master, fields: {spec: {taints: [{effect: {$oneOf: [NoSchedule, NoExecute]}}]}}}
        hint:
          en: The shop answers, but other pods need the nodes, too. All three must be ready, both workers must accept new pods, and `master` must keep its taint.
          ko: 쇼핑몰은 응답하지만 다른 Pod에도 노드가 필요합니다. 세 노드가 모두 Ready이고, 두 워커가 새 Pod를 받고, `master`에는 테인트가 남아 있어야 합니다.
      - id: control-plane
        title: {en: The control plane works, ko: 컨트롤 플레인이 동작한다}
        points: 1
        after: [serves]
        eventually: 60s
        # A component can be up without working. Only one that works renews its lease.
        cel:
          cel: "[scheduler, manager].all(lease, timestamp(lease.spec.renewTime) > timestamp(heartbeat.spec.renewTime) - duration('5s'))"
          objects:
            scheduler: lease/kube-scheduler -n kube-system
            manager: lease/kube-controller-manager -n kube-system
            heartbeat: lease/master -n kube-node-lease
        says:
          - {en: A component of the control plane is not working., ko: 동작하지 않는 컨트롤 플레인 컴포넌트가 있습니다.}
        hint:
          en: If you do a component's work by hand, the shop runs only until its next pod has to be replaced. Repair the component itself.
          ko: 컴포넌트가 할 일을 손으로 대신하면 다음에 Pod를 교체할 때 쇼핑몰이 다시 멈춥니다. 컴포넌트 자체를 고치세요.
