# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: final-exam, number: "7.1"}
title: {en: Final exam, ko: 기말시험}
minutes: 60
anyOrder: true
objectives:
  - en: You can configure, inspect and repair a cluster without instructions, and verify the result yourself.
    ko: 안내 없이 클러스터를 설정하고 조사하고 복구한 뒤, 결과를 스스로 검증할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer:
    flags:
      authorization-mode: Node,RBAC
      # Task 2 needs etcd's history, however long the student takes.
      etcd-compaction-interval: "0"
      audit-log-path: /var/log/kubernetes/audit.log
      audit-policy-file: |
        apiVersion: audit.k8s.io/v1
        kind: Policy
        omitStages: [RequestReceived]
        rules: [{level: Metadata, namespaces: [task6], resources: [{group: "", resources: [secrets]}]}]
  controllerManager: {}
  scheduler: {}
  controlPlane: {}
  nodes: {count: 2}
  images:
    shop/report:
      logs: [listening on port 8080]
      needs: [{variables: [FORMAT], error: FORMAT is not set}]
      serves: [{port: 8080, paths: {/ready: {body: ok}}}]
# A handout contains the variants and the setup steps, but not these comments. Variants that the page does not show have neutral
# names, with the number of their task.
variants:
  hours: {integer: [2, 12]}
  seconds: {integer: [60, 120]}
  batch: {integer: [2, 9]}
  v2a: {choice: [a, b, c]}      # the number of drafts after the last approved version
  v2b: {integer: [1000, 9999]}  # prices
  v2c: {integer: [1000, 9999]}
  v2d: {integer: [1000, 9999]}
  resource: {choice: [pods, services, persistentvolumeclaims]}
  v3: {choice: [a, b]}          # the binding that grants too much
  v4a: {choice: [a, b]}         # the number of bad revisions, and whether the rollout is paused
  v4b: {integer: [20, 49]}      # the last release that worked
  v5a: {choice: [a, b, c]}      # why the scheduler rejects the pod
  v5b: {choice: [a, b]}         # why the container does not become ready
  node: {choice: [worker1, worker2]}
  v6a: {integer: [100, 399]}    # users in the audit log
  v6b: {integer: [400, 699]}
  v6c: {integer: [700, 999]}
submission:
  continues: ["399230823418057053"]
setup:
  - node: {name: master, command: ["mkdir -p /var/backups && cp -r /etc/kubernetes/manifests /var/backups/exam"]}
tasks:
  - id: architecture
    title: {en: Configure the control plane, ko: 컨트롤 플레인 설정하기}
    hints:
      - en: "Which component writes Events to etcd? Which one watches the heartbeats of the nodes? See lab 1.3."
        ko: "Event를 etcd에 쓰는 컴포넌트와 노드의 하트비트를 지켜보는 컴포넌트는 각각 무엇인가요? 실습 1.3을 참고하세요."
      - en: "The flags are in /etc/kubernetes/manifests on master. A component exits if it gets an unknown flag. `crictl ps -a` and `crictl logs` work without the API server."
        ko: "플래그는 master의 /etc/kubernetes/manifests에 있습니다. 모르는 플래그를 받은 컴포넌트는 종료됩니다. `crictl ps -a`와 `crictl logs`는 API 서버가 없어도 동작합니다."
      - en: "Add the first flag to the command in kube-apiserver.yaml, and the second to kube-controller-manager.yaml."
        ko: "첫 번째 플래그는 kube-apiserver.yaml의 command에, 두 번째 플래그는 kube-controller-manager.yaml에 추가하세요."
    checks:
      - id: events
        title: {en: Events are kept for the required time, ko: Event를 요구한 시간 동안 보관한다}
        points: 4
        exec:
          in: node/master
          command: "ps aux | grep -E '^[^-]*:[0-9]+ kube-apiserver ' | grep -oE ' --event-ttl[= ][^ ]+' | tail -n 1 | grep . || echo no such flag is in effect"
          output: {matches: "[= ]${hours}h(\\s|$)"}
      - id: nodes
        title: {en: Nodes get the required grace period, ko: 노드에 요구한 유예 시간이 적용된다}
        points: 4
        exec:
          in: node/master
          command: "ps aux | grep -E '^[^-]*:[0-9]+ kube-controller-manager ' | grep -oE ' --node-monitor-grace-period[= ][^ ]+' | tail -n 1 | grep . || echo no such flag is in effect"
          output: {matches: "[= ]${seconds}s(\\s|$)"}
      - id: healthy
        title: {en: All four components are running, ko: 네 컴포넌트가 모두 실행 중이다}
        points: 2
        after: [events, nodes]
        runs: {of: pods -n kube-system -l tier=control-plane, pods: 4}
  - id: etcd
    title: {en: Recover and remove data, ko: 데이터 복구하고 정리하기}
    setup:
      # Restores the control plane, so that a mistake in task 1 costs no further points.
      - node:
          name: master
          command:
            - >-
              cd /etc/kubernetes/manifests; for file in *; do test -e "/var/backups/exam/$file" || rm -rf "$file"; done;
              cp /var/backups/exam/* .; systemctl start kubelet
      - wait: 40s
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: task2}}}
      - kubectl: create configmap prices -n task2 --from-literal=state=approved --from-literal=coffee=900 --from-literal=tea=800
      - patch: {kind: ConfigMap, namespace: task2, name: prices, patch: {data: {state: draft, coffee: "${v2b}0"}}}
      - patch: {kind: ConfigMap, namespace: task2, name: prices, patch: {data: {state: approved, tea: "${v2c}0"}}}
      - patch: {kind: ConfigMap, namespace: task2, name: prices, patch: {data: {state: draft, coffee: "${v2d}5"}}}
      - {only: {v2a: [b, c]}, patch: {kind: ConfigMap, namespace: task2, name: prices, patch: {data: {tea: null}}}}
      - {only: {v2a: c}, patch: {kind: ConfigMap, namespace: task2, name: prices, patch: {data: {cake: "700"}}}}
      - delete: {kind: ConfigMap, namespace: task2, name: prices}
      - etcdctl: put /batches/${batch}/input done
      - etcdctl: put /batches/${batch}/output done
      - etcdctl: put /batches/${batch}0/input waiting
      - etcdctl: put /batches/1/input waiting
    hints:
      - en: "etcd keeps the earlier values of a deleted key until a compaction. See labs 2.1 and 2.6."
        ko: "etcd는 컴팩션 전까지 삭제된 키의 이전 값을 보관합니다. 실습 2.1과 2.6을 참고하세요."
      - en: "`etcdctl watch --rev=1 -w fields /registry/configmaps/task2/prices` shows every write. Before you delete a prefix, list its keys."
        ko: "`etcdctl watch --rev=1 -w fields /registry/configmaps/task2/prices`로 모든 쓰기를 볼 수 있습니다. 접두사로 지우기 전에는 해당하는 키부터 조회하세요."
      - en: "labkit stores objects as JSON, so you can pipe `etcdctl get KEY --rev=REVISION --print-value-only` into `kubectl create -f -`. The answer is the Version of the last PUT before the DELETE. End the batch's prefix with a slash."
        ko: "labkit은 오브젝트를 JSON으로 저장하므로 `etcdctl get KEY --rev=REVISION --print-value-only`의 출력을 `kubectl create -f -`에 넘기면 됩니다. 답은 DELETE 직전 PUT의 Version입니다. 배치의 접두사는 슬래시로 끝내세요."
    checks:
      - id: restored
        title: {en: The last approved prices are back, ko: 마지막으로 승인된 가격을 복구했다}
        points: 5
        has: {of: configmap/prices -n task2, fields: {data: {$exactly: {state: approved, coffee: "${v2b}0", tea: "${v2c}0"}}}}
      - id: writes
        title: {en: The number of writes to prices before its deletion, ko: 삭제 전까지 prices에 쓴 횟수}
        points: 2
        answer: {form: {type: number}, equals: "{'a': 4, 'b': 5, 'c': 6}['${v2a}']", penalty: 1, freeTries: 1}
      - id: removed
        title: {en: Only the keys of your batch are gone, ko: 지정된 배치의 키만 지웠다}
        points: 3
        etcd:
          keys:
            - {prefix: "/batches/${batch}/", count: 0}
            - {key: "/batches/${batch}0/input", value: waiting}
            - {key: /batches/1/input, value: waiting}
  - id: access
    title: {en: Limit a service account, ko: 서비스 어카운트의 권한 줄이기}
    setup:
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: task3}}
            - {apiVersion: v1, kind: ServiceAccount, metadata: {name: robot, namespace: task3}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: progress, namespace: task3}}
            - apiVersion: rbac.authorization.k8s.io/v1
              kind: ClusterRole
              metadata: {name: support}
              rules: [{apiGroups: [""], resources: [secrets], verbs: [get, list]}]
      - only: {v3: a}
        kubectl: create clusterrolebinding on-call --clusterrole=support --group=ops --serviceaccount=task3:robot
      - only: {v3: b}
        kubectl: create rolebinding on-call -n task3 --clusterrole=support --group=ops --group=system:serviceaccounts:task3
    hints:
      - en: "RBAC only adds permissions. To remove one, find the binding that grants it. See lab 3.3."
        ko: "RBAC는 권한을 더하기만 합니다. 권한을 없애려면 그 권한을 주는 바인딩을 찾아야 합니다. 실습 3.3을 참고하세요."
      - en: "Use `kubectl auth can-i --list -n task3 --as=system:serviceaccount:task3:robot` and `kubectl get rolebindings,clusterrolebindings -n task3 -o wide`. A service account also belongs to groups."
        ko: "`kubectl auth can-i --list -n task3 --as=system:serviceaccount:task3:robot`과 `kubectl get rolebindings,clusterrolebindings -n task3 -o wide`를 써 보세요. 서비스 어카운트는 그룹에도 속합니다."
      - en: "Bind a Role with two rules, one of them with `resourceNames`. In the binding on-call, keep only the subject ops."
        ko: "규칙이 두 개인 Role을 바인딩하되, 한 규칙에는 `resourceNames`를 쓰세요. 바인딩 on-call의 subjects에는 ops만 남기세요."
    checks:
      - id: lists
        title: {en: "robot can list ${resource}", ko: "robot이 ${resource}의 목록을 조회할 수 있다"}
        points: 1
        can: {as: &robot "system:serviceaccount:task3:robot", verb: list, resource: "${resource}", namespace: task3}
      - id: one-namespace
        title: {en: robot has no access to them in other namespaces, ko: 다른 네임스페이스에서는 그 리소스의 권한이 없다}
        points: 1
        after: [lists]
        # Other checks judge Secrets and ConfigMaps.
        canOnly: {as: *robot, rules: [{namespace: task3}, {resource: "secrets,configmaps"}]}
      - id: one-verb
        title: {en: "robot has no other verb for ${resource}", ko: "${resource}에 다른 동사는 쓸 수 없다"}
        points: 1
        after: [lists]
        can: {as: *robot, verb: "get,watch,create,update,patch,delete,deletecollection", resource: "${resource}", namespace: task3, is: false}
      - id: patches
        points: 1
        can: {as: *robot, verb: patch, resource: configmaps, name: progress, namespace: task3}
      - id: one-object
        points: 1
        after: [patches]
        can: {as: *robot, verb: patch, resource: configmaps, except: [progress], namespace: task3, is: false}
      - id: same-name
        title: {en: robot cannot patch any ConfigMap in other namespaces, ko: 다른 네임스페이스의 ConfigMap은 패치할 수 없다}
        points: 1
        after: [one-object]
        canOnly: {as: *robot, rules: [{namespace: task3}, {verb: "get,list,watch"}, {resource: "${resource}"}]}
      - id: no-secrets
        points: 2
        can: {as: *robot, verb: "get,list,watch", resource: secrets, namespace: task3, is: false}
      - id: ops
        title: {en: The group ops can still read Secrets, ko: 그룹 ops는 여전히 Secret을 읽을 수 있다}
        points: 2
        after: [no-secrets]
        can: {as: operator, groups: [ops], verb: "get,list", resource: secrets, namespace: task3}
  - id: controllers
    title: {en: Roll back and retire Deployments, ko: Deployment 롤백하고 정리하기}
    setup:
      - &open-nodes {kubectl: "patch node worker1 worker2 -p '{\"spec\": {\"taints\": null, \"unschedulable\": false}}'"}
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: task4}}
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: web, namespace: task4}
              spec:
                replicas: 2
                selector: {matchLabels: {app: web}}
                template:
                  metadata: {labels: {app: web}}
                  spec: {containers: [{name: web, image: shop/report, env: [{name: FORMAT, value: v10}], readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2}}]}
      - kubectl: annotate deployment web -n task4 kubectl.kubernetes.io/last-applied-configuration-
      - kubectl: create deployment legacy -n task4 --image=nginx --replicas=2
      - wait: 1s
      - kubectl: set env deployment/web -n task4 FORMAT=v${v4b}
      - kubectl: rollout status deployment/web -n task4
      # Tells the original pods from replacements.
      - kubectl: annotate pod -n task4 -l app=legacy original=true
      - kubectl: set env deployment/web -n task4 FORMAT- STYLE=v50
      - wait: 2s
      - {only: {v4a: a}, kubectl: set env deployment/web -n task4 STYLE=v51}
      - {only: {v4a: b}, kubectl: rollout pause deployment/web -n task4}
      - wait: 3s
    hints:
      - en: "Which ReplicaSet has the ready pods of web? Which objects own the pods of legacy? See labs 4.4 and 4.5."
        ko: "web의 Ready 상태인 Pod는 어느 ReplicaSet에 속하나요? legacy의 Pod는 어느 오브젝트가 소유하나요? 실습 4.4와 4.5를 참고하세요."
      - en: "`kubectl describe replicaset -n task4` shows the revisions. The previous one may be broken, too. For legacy, read about `--cascade` in `kubectl delete --help`."
        ko: "`kubectl describe replicaset -n task4`에 리비전이 나옵니다. 직전 리비전도 고장 나 있을 수 있습니다. legacy는 `kubectl delete --help`에서 `--cascade`를 읽어 보세요."
      - en: "Resume web if it is paused, and use `kubectl rollout undo` with `--to-revision`. Delete legacy and then its ReplicaSet, both with `--cascade=orphan`."
        ko: "web이 일시 중지 상태이면 재개한 뒤 `kubectl rollout undo`에 `--to-revision`을 지정하세요. legacy와 그 ReplicaSet은 차례로 `--cascade=orphan`을 붙여 지우세요."
    checks:
      - id: rolled-back
        title: {en: web runs only the last revision that worked, ko: web이 마지막으로 정상이던 리비전만 실행한다}
        points: 4
        of: deployment/web -n task4
        all:
          - has: {fields: {spec: {paused: false}}}
          - runs:
              pods: 2
              image: shop/report
              container:
                env: {$exactly: [{name: FORMAT, value: "v${v4b}"}]}
                readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2}
      - id: available
        title: {en: web always had two ready pods, ko: web의 Pod 두 개가 항상 Ready 상태였다}
        points: 2
        after: [rolled-back]
        throughout: task
        pods: {of: "pods -n task4 -l app=web,pod-template-hash", are: Ready, count: {atLeast: 2}}
      - id: same-pods
        title: {en: No pod of legacy was deleted, ko: legacy의 Pod를 지우지 않았다}
        points: 0
        changed: {of: pods -n task4 -l app=legacy, how: deleted, is: 0}
      - id: retired
        title: {en: "legacy and its ReplicaSet are gone, and its pods still run", ko: legacy와 그 ReplicaSet은 없고 Pod는 계속 실행된다}
        points: 4
        after: [same-pods]
        all:
          - gone: deployment/legacy -n task4
          - gone: replicasets -n task4 -l app=legacy
          - pods: {of: pods -n task4, are: Running, count: 2, fields: {metadata: {annotations: {original: "true"}, ownerReferences: null}}}
  - id: nodes
    title: {en: Get a pod running, ko: Pod 실행시키기}
    setup:
      - kubectl: delete namespace task4 --ignore-not-found --wait=false
      - *open-nodes
      - kubectl: label node worker2 pool=reports --overwrite
      - kubectl: taint node worker2 pool=reports:NoSchedule
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: task5}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: report, namespace: task5}, data: {format: pdf}}
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: report, namespace: task5}
              spec:
                replicas: 0
                revisionHistoryLimit: 0
                strategy: {type: Recreate}
                selector: {matchLabels: {app: report}}
                template:
                  metadata: {labels: {app: report}}
                  spec:
                    nodeSelector: {pool: reports}
                    tolerations: [{key: pool, value: reports, effect: NoSchedule}]
                    containers:
                      - name: report
                        image: shop/report
                        env: [{name: FORMAT, valueFrom: {configMapKeyRef: {name: report, key: format}}}]
                        resources: {requests: {cpu: 100m}}
                        readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 2}
      - kubectl: annotate deployment report -n task5 kubectl.kubernetes.io/last-applied-configuration-
      - only: {v5a: a}
        patch:
          kind: Deployment
          namespace: task5
          name: report
          patch: {spec: {template: {spec: {tolerations: [{key: pool, value: reports, effect: NoExecute}]}}}}
      - only: {v5a: b}
        patch: {kind: Deployment, namespace: task5, name: report, patch: {spec: {template: {spec: {nodeSelector: {disk: ssd}}}}}}
      - only: {v5a: c}
        kubectl: set resources deployment/report -n task5 --requests=cpu=100
      - only: {v5b: a}
        patch:
          kind: Deployment
          namespace: task5
          name: report
          patch: {spec: {template: {spec: {containers: [{name: report, env: [{name: FORMAT, valueFrom: {configMapKeyRef: {key: output}}}]}]}}}}
      - only: {v5b: b}
        patch:
          kind: Deployment
          namespace: task5
          name: report
          patch: {spec: {template: {spec: {containers: [{name: report, readinessProbe: {httpGet: {port: 80}}}]}}}}
      - wait: 2s
      - scale: {kind: Deployment, namespace: task5, name: report, replicas: 1}
      - wait: 2s
    hints:
      - en: "The scheduler reports its problem first, and then the kubelet reports another. See labs 5.2 and 5.5."
        ko: "먼저 스케줄러가 문제를 알리고, 그다음에 kubelet이 다른 문제를 알립니다. 실습 5.2와 5.5를 참고하세요."
      - en: "After each change, read the events in `kubectl describe pod -n task5 --show-events`."
        ko: "무언가를 바꿀 때마다 `kubectl describe pod -n task5 --show-events`에서 이벤트를 읽으세요."
      - en: "Compare the toleration, the node selector and the CPU request with worker2. Then compare the variable's key with the ConfigMap, and the probe's port with the log."
        ko: "톨러레이션, 노드 셀렉터, CPU 요청량을 worker2와 비교하세요. 그다음 환경 변수의 키는 ConfigMap과, 프로브의 포트는 로그와 비교하세요."
    checks:
      - id: same-nodes
        title: {en: The nodes were never changed, ko: 노드를 한 번도 바꾸지 않았다}
        points: 0
        throughout: task
        unchanged: {of: [nodes]}
      - id: scheduled
        title: {en: The pod of report is on worker2, ko: report의 Pod가 worker2에 있다}
        points: 3
        after: [same-nodes]
        of: deployment/report -n task5
        all:
          - has: {fields: {spec: {template: {spec: {nodeName: null}}}}}
          - pods: {on: worker2, image: shop/report, count: {atLeast: 1}}
          - {when: [replacePods], pods: {are: Scheduled, count: {atLeast: 1}}}
      - id: reserved
        title: {en: The pod on worker2 requests at least 100m CPU, ko: worker2의 Pod가 CPU를 100m 이상 요청한다}
        points: 2
        after: [scheduled]
        pods:
          of: deployment/report -n task5
          count: {atLeast: 1}
          on: worker2
          container: {resources: {requests: {cpu: {$atLeast: 100m}}}}
      - id: ready
        title: {en: "The pod is ready, with its probe and its setting from the ConfigMap", ko: 프로브와 ConfigMap 설정을 유지한 채 Pod가 Ready 상태이다}
        points: 5
        pods:
          of: deployment/report -n task5
          count: {atLeast: 1}
          are: Ready
          image: shop/report
          uses: configmap/report
          container:
            readinessProbe: {httpGet: {$not: null}}
            env: {$not: [{name: FORMAT, value: {$not: null}}]}
  - id: operations
    title: {en: Empty a node and read the audit log, ko: 노드 비우고 감사 로그 읽기}
    setup:
      - kubectl: delete namespace task5 --ignore-not-found --wait=false
      - *open-nodes
      - kubectl: cordon -l kubernetes.io/hostname!=${node},!node-role.kubernetes.io/control-plane
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: task6}}}
      - kubectl: create deployment shop -n task6 --image=nginx --replicas=2
      - kubectl: create poddisruptionbudget shop -n task6 --selector=app=shop --min-available=2
      - kubectl: create rolebinding staff -n task6 --clusterrole=cluster-admin --group=staff
      - kubectl: rollout status deployment/shop -n task6
      - *open-nodes
      - kubectl: create secret generic payment -n task6 --as=user-${v6a} --as-group=staff
      - kubectl: create secret generic payment-old -n task6 --as=user-${v6b} --as-group=staff
      - kubectl: get secret payment -n task6 --as=user-${v6c} --as-group=staff
      - kubectl: delete secret payment -n task6 --wait=false --as=user-${v6b} --as-group=staff
      - kubectl: delete secret payment-old -n task6 --wait=false --as=user-${v6c} --as-group=staff
      - kubectl: delete secret payment -n task6 --wait=false --ignore-not-found --as=user-${v6a} --as-group=staff
      - wait: 5s
    hints:
      - en: "How many disruptions does the budget allow? Which requests in the log succeeded? See labs 6.4 and 6.5."
        ko: "PodDisruptionBudget은 중단을 몇 개까지 허용하나요? 로그의 요청 중 성공한 것은 무엇인가요? 실습 6.4와 6.5를 참고하세요."
      - en: "A new pod must be ready on the other node before an old one can go. In the log, compare `verb`, `objectRef` and `responseStatus`."
        ko: "다른 노드에서 새 Pod가 Ready 상태가 되어야 이전 Pod를 없앨 수 있습니다. 로그에서는 `verb`, `objectRef`, `responseStatus`를 비교하세요."
      - en: "Cordon the node, add a replica, and drain the node. The answer is the `impersonatedUser` of the delete request for payment that has code 200."
        ko: "노드를 cordon하고 레플리카를 하나 늘린 뒤 drain하세요. 답은 payment에 대한 delete 요청 중 코드가 200인 요청의 `impersonatedUser`입니다."
    checks:
      - id: empty
        title: {en: "The node is unschedulable, and the shop pods run elsewhere", ko: 노드가 스케줄링 불가 상태이고 shop의 Pod가 다른 노드에서 실행된다}
        points: 2
        all:
          - has: {of: "node/${node}", fields: {spec: {unschedulable: true}}}
          - pods: {of: pods -n task6 -l pod-template-hash, on: "${node}", count: 0}
          - pods: {of: deployment/shop -n task6, are: Running, count: {atLeast: 2}}
      - id: available
        title: {en: shop always had two ready pods, ko: shop의 Pod 두 개가 항상 Ready 상태였다}
        points: 3
        after: [empty]
        throughout: task
        pods: {of: "pods -n task6 -l app=shop,pod-template-hash", are: Ready, count: {atLeast: 2}}
      - id: budget
        title: {en: The disruption budget is unchanged, ko: PodDisruptionBudget이 그대로이다}
        points: 1
        after: [empty]
        throughout: task
        unchanged: {of: [pdb/shop -n task6]}
      - id: who
        title: {en: The user who deleted the Secret payment, ko: Secret payment를 삭제한 사용자}
        points: 4
        answer:
          form:
            type: text
            pattern: '(?:user[- ]?)?([0-9]{3})'
            expects:
              en: The answer is a user, such as user-012.
              ko: 답은 user-012 같은 사용자입니다.
          equals: "'user-${v6b}'"
          penalty: 2
