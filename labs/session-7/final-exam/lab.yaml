# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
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
  allow: [create, apply, replace, patch, delete, scale, request, kubectl, etcdctl, node, fault, heal, stop, start, wait, fastForward]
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
        eventually: 30s
        exec:
          in: {node: master}
          command: "ps aux | grep -E '^[^-]*:[0-9]+ kube-apiserver ' | grep -oE ' --event-ttl[= ][^ ]+' | tail -n 1 | grep -q -E '[= ]${hours}h$' && echo in effect || echo not in effect"
          output: {equals: in effect}
        says:
          - en: "The component that stores Events is not running with --event-ttl=${hours}h. If a flag is repeated, its last value counts."
            ko: "Event를 저장하는 컴포넌트가 --event-ttl=${hours}h 플래그로 실행 중이 아닙니다. 같은 플래그가 여러 번 나오면 마지막 값이 쓰입니다."
      - id: nodes
        title: {en: Nodes get the required grace period, ko: 노드에 요구한 유예 시간이 적용된다}
        points: 4
        eventually: 30s
        exec:
          in: {node: master}
          command: "ps aux | grep -E '^[^-]*:[0-9]+ kube-controller-manager ' | grep -oE ' --node-monitor-grace-period[= ][^ ]+' | tail -n 1 | grep -q -E '[= ]${seconds}s$' && echo in effect || echo not in effect"
          output: {equals: in effect}
        says:
          - en: "The component that monitors the nodes is not running with --node-monitor-grace-period=${seconds}s. If a flag is repeated, its last value counts."
            ko: "노드를 감시하는 컴포넌트가 --node-monitor-grace-period=${seconds}s 플래그로 실행 중이 아닙니다. 같은 플래그가 여러 번 나오면 마지막 값이 쓰입니다."
      - id: healthy
        title: {en: All four components are running, ko: 네 컴포넌트가 모두 실행 중이다}
        points: 2
        after: [events, nodes]
        eventually: 30s
        exec:
          in: {node: master}
          command: for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do crictl ps | grep -q " $name " || echo $name; done
          output: {matches: '^\s*$'}
        says:
          - {en: "Not running on master: ${output.trim()}", ko: "master에서 실행 중이 아닌 컴포넌트: ${output.trim()}"}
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
      - id: no-extra-keys
        title: {en: prices has no extra keys, ko: prices에 불필요한 키가 없다}
        points: 0
        cel:
          cel: "prices == null || prices.?data.orValue({}).all(key, key in ['state', 'coffee', 'tea'])"
          objects: {prices: {kind: ConfigMap, namespace: task2, name: prices}}
        says:
          - en: "The ConfigMap prices has a key that its last approved version did not have."
            ko: "ConfigMap prices에 마지막으로 승인된 버전에는 없던 키가 있습니다."
      - id: restored
        title: {en: The last approved prices are back, ko: 마지막으로 승인된 가격을 복구했다}
        points: 5
        after: [no-extra-keys]
        resource: {of: {kind: ConfigMap, namespace: task2, name: prices}, object: {data: {state: approved, coffee: "${v2b}0", tea: "${v2c}0"}}}
      - id: writes
        title: {en: The number of writes to prices before its deletion, ko: 삭제 전까지 prices에 쓴 횟수}
        points: 2
        answer: {id: writes, form: {type: number}, equals: "{'a': 4, 'b': 5, 'c': 6}['${v2a}']", penalty: 1, freeTries: 1}
      - id: other-batches
        title: {en: The other batches still have their keys, ko: 다른 배치의 키가 남아 있다}
        points: 0
        etcd:
          keys:
            - {prefix: "/batches/${batch}0/input", count: 1}
            - {prefix: /batches/1/input, count: 1}
        says:
          - {en: A key of another batch was deleted too., ko: 다른 배치의 키까지 지워졌습니다.}
      - id: other-values
        title: {en: The keys of the other batches still have their values, ko: 다른 배치의 키 값이 그대로다}
        points: 0
        after: [other-batches]
        etcd:
          keys:
            - {key: "/batches/${batch}0/input", value: waiting}
            - {key: /batches/1/input, value: waiting}
        says:
          - {en: The value of another batch's key has changed., ko: 다른 배치의 키 값이 바뀌었습니다.}
      - id: removed
        title: {en: Only the keys of your batch are gone, ko: 지정된 배치의 키만 지웠다}
        points: 3
        after: [other-values]
        etcd:
          keys:
            - {prefix: "/batches/${batch}/", count: 0}
        says:
          - {en: A key of your batch is still in etcd., ko: 지정된 배치의 키가 etcd에 남아 있습니다.}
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
        cel:
          cel: >-
            !(bindings.filter(b, b.metadata.namespace != 'task3') + clusterBindings).exists(b,
              b.?subjects.orValue([]).exists(s, s.kind == 'ServiceAccount' ? s.name == 'robot' && s.?namespace.orValue('') == 'task3'
                : s.name in ['system:serviceaccount:task3:robot', 'system:serviceaccounts:task3', 'system:serviceaccounts', 'system:authenticated'])
              && (b.roleRef.kind == 'Role' ? roles.filter(r, r.metadata.namespace == b.metadata.namespace) : clusterRoles)
                .filter(r, r.metadata.name == b.roleRef.name && r.?rules.orValue(null) != null).exists(r, r.rules.exists(rule,
                  rule.?resources.orValue([]).exists(name, name in ['*', '${resource}']))))
          objects: &rbac
            bindings: {kind: RoleBinding, allNamespaces: true}
            clusterBindings: {kind: ClusterRoleBinding}
            roles: {kind: Role, allNamespaces: true}
            clusterRoles: {kind: ClusterRole}
        says:
          - en: "A ClusterRoleBinding, or a RoleBinding outside task3, gives robot access to this resource."
            ko: "ClusterRoleBinding이나 task3 밖의 RoleBinding이 robot에게 이 리소스의 권한을 줍니다."
      - id: named-objects
        title: {en: robot has no other verb for single objects, ko: 개별 오브젝트에도 다른 동사는 쓸 수 없다}
        points: 0
        after: [lists]
        cel:
          cel: >-
            !(bindings.filter(b, b.metadata.namespace == 'task3') + clusterBindings).exists(b,
              b.?subjects.orValue([]).exists(s, s.kind == 'ServiceAccount' ? s.name == 'robot' && s.?namespace.orValue('') in ['', 'task3']
                : s.name in ['system:serviceaccount:task3:robot', 'system:serviceaccounts:task3', 'system:serviceaccounts', 'system:authenticated'])
              && (b.roleRef.kind == 'Role' ? roles.filter(r, r.metadata.namespace == 'task3') : clusterRoles)
                .filter(r, r.metadata.name == b.roleRef.name && r.?rules.orValue(null) != null).exists(r, r.rules.exists(rule,
                  size(rule.?resourceNames.orValue([])) > 0 && rule.?resources.orValue([]).exists(name, name in ['*', '${resource}'])
                  && rule.verbs.exists(verb, verb != 'list'))))
          objects: *rbac
        says:
          - en: "A rule with resourceNames gives robot another verb for this resource."
            ko: "resourceNames가 있는 규칙이 robot에게 이 리소스의 다른 동사를 허용합니다."
      - id: one-verb
        title: {en: "robot has no other verb for ${resource}", ko: "${resource}에 다른 동사는 쓸 수 없다"}
        points: 1
        after: [lists, named-objects]
        can: {as: *robot, verb: "get,watch,create,update,patch,delete,deletecollection", resource: "${resource}", namespace: task3, is: false}
      - id: patches
        title: {en: robot can patch the ConfigMap progress, ko: robot이 ConfigMap progress를 패치할 수 있다}
        points: 1
        can: {as: *robot, verb: patch, resource: configmaps, name: progress, namespace: task3}
      - id: one-object
        title: {en: robot cannot patch other ConfigMaps, ko: 다른 ConfigMap은 패치할 수 없다}
        points: 1
        after: [patches]
        can: {as: *robot, verb: patch, resource: configmaps, except: [progress], namespace: task3, is: false}
      - id: same-name
        title: {en: robot cannot patch any ConfigMap in other namespaces, ko: 다른 네임스페이스의 ConfigMap은 패치할 수 없다}
        points: 1
        after: [one-object]
        cel:
          cel: >-
            !(bindings.filter(b, b.metadata.namespace != 'task3') + clusterBindings).exists(b,
              b.?subjects.orValue([]).exists(s, s.kind == 'ServiceAccount' ? s.name == 'robot' && s.?namespace.orValue('') == 'task3'
                : s.name in ['system:serviceaccount:task3:robot', 'system:serviceaccounts:task3', 'system:serviceaccounts', 'system:authenticated'])
              && (b.roleRef.kind == 'Role' ? roles.filter(r, r.metadata.namespace == b.metadata.namespace) : clusterRoles)
                .filter(r, r.metadata.name == b.roleRef.name && r.?rules.orValue(null) != null).exists(r, r.rules.exists(rule,
                  rule.?resources.orValue([]).exists(name, name in ['*', 'configmaps']) && rule.verbs.exists(verb, verb in ['*', 'patch']))))
          objects: *rbac
        says:
          - en: "A ClusterRoleBinding, or a RoleBinding outside task3, allows robot to patch a ConfigMap."
            ko: "ClusterRoleBinding이나 task3 밖의 RoleBinding이 robot에게 ConfigMap을 패치할 권한을 줍니다."
      - id: named-secrets
        title: {en: No rule lets robot read a Secret by name, ko: robot에게 특정 Secret의 읽기를 허용하는 규칙이 없다}
        points: 0
        cel:
          cel: >-
            !(bindings.filter(b, b.metadata.namespace == 'task3') + clusterBindings).exists(b,
              b.?subjects.orValue([]).exists(s, s.kind == 'ServiceAccount' ? s.name == 'robot' && s.?namespace.orValue('') in ['', 'task3']
                : s.name in ['system:serviceaccount:task3:robot', 'system:serviceaccounts:task3', 'system:serviceaccounts', 'system:authenticated'])
              && (b.roleRef.kind == 'Role' ? roles.filter(r, r.metadata.namespace == 'task3') : clusterRoles)
                .filter(r, r.metadata.name == b.roleRef.name && r.?rules.orValue(null) != null).exists(r, r.rules.exists(rule,
                  size(rule.?resourceNames.orValue([])) > 0 && rule.?resources.orValue([]).exists(name, name in ['*', 'secrets'])
                  && rule.verbs.exists(verb, verb in ['*', 'get', 'list', 'watch']))))
          objects: *rbac
        says:
          - en: "A rule with resourceNames allows robot to read a Secret."
            ko: "resourceNames가 있는 규칙이 robot에게 Secret 읽기를 허용합니다."
      - id: no-secrets
        title: {en: robot cannot read Secrets, ko: robot이 Secret을 읽을 수 없다}
        points: 2
        after: [named-secrets]
        can: {as: *robot, verb: "get,list,watch", resource: secrets, namespace: task3, is: false}
      - id: ops
        title: {en: The group ops can still read Secrets, ko: 그룹 ops는 여전히 Secret을 읽을 수 있다}
        points: 2
        after: [no-secrets]
        hint: {en: "The group ops depends on the same role and binding.", ko: "그룹 ops도 같은 역할과 바인딩으로 권한을 받습니다."}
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
        eventually: 30s
        hint: {en: "Compare the whole pod template with that revision, and check that the rollout is complete.", ko: "Pod 템플릿 전체를 그 리비전과 비교하고, 롤아웃이 완료되었는지 확인하세요."}
        cel:
          cel: >-
            web != null && !web.spec.?paused.orValue(false)
            && web.spec.template.spec.containers.all(c, c.image == 'shop/report'
              && c.?readinessProbe.?tcpSocket.hasValue() && c.readinessProbe.periodSeconds == 2
              && c.?env.orValue([]).map(e, e.name + '=' + e.?value.orValue('')) == ['FORMAT=v${v4b}'])
            && web.spec.template.spec == writes.map(write, write.value.spec.template.spec)
              .filter(pod, pod.containers[0].?env.orValue([]) == web.spec.template.spec.containers[0].env)[0]
            && [web.status.?replicas, web.status.?updatedReplicas, web.status.?readyReplicas].all(count, count.orValue(0) == 2)
          objects: {web: {kind: Deployment, namespace: task4, name: web}}
          history: {writes: /registry/deployments/task4/web}
        says:
          - when: "web == null"
            en: "There is no Deployment web in task4."
            ko: "task4에 Deployment web이 없습니다."
          - when: "web.spec.?paused.orValue(false)"
            en: "The rollout of web is paused."
            ko: "web의 롤아웃이 일시 중지 상태입니다."
          - when: "[web.status.?replicas, web.status.?updatedReplicas, web.status.?readyReplicas].exists(count, count.orValue(0) != 2)"
            en: "The rollout of web is not complete with two replicas. Pods: ${web.status.?replicas.orValue(0)}, up to date: ${web.status.?updatedReplicas.orValue(0)}, ready: ${web.status.?readyReplicas.orValue(0)}."
            ko: "web의 롤아웃이 레플리카 두 개로 완료되지 않았습니다. Pod ${web.status.?replicas.orValue(0)}개 중 최신은 ${web.status.?updatedReplicas.orValue(0)}개, Ready 상태는 ${web.status.?readyReplicas.orValue(0)}개입니다."
          - en: "The pod template of web is not that of the most recent revision that worked."
            ko: "web의 Pod 템플릿이 정상 동작한 가장 최근 리비전과 다릅니다."
      - id: available
        title: {en: web always had two ready pods, ko: web의 Pod 두 개가 항상 Ready 상태였다}
        points: 2
        after: [rolled-back]
        throughout: task
        hint: &outage
          en: "A new pod must be ready before an old one stops. To try again, run `labkit reset --task`."
          ko: "새 Pod가 Ready 상태가 된 뒤에 이전 Pod를 멈춰야 합니다. `labkit reset --task`로 다시 해 보세요."
        cel:
          cel: &two-ready >-
            pods.filter(p, !has(p.metadata.deletionTimestamp) && p.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
              && p.metadata.?ownerReferences.orValue([]).exists(o, o.name.matches('^(web|shop)-[^-]+$'))).size() >= 2
          objects: {pods: {kind: Pod, namespace: task4, labelSelector: app=web}}
        says:
          - en: "Fewer than two pods of Deployment web were ready."
            ko: "Ready 상태인 web의 Pod가 두 개보다 적었습니다."
      - id: same-pods
        title: {en: No original pod of legacy was deleted, ko: legacy의 원래 Pod가 삭제되지 않았다}
        points: 0
        hint: {en: "A deleted pod comes back only with `labkit reset --task`.", ko: "지워진 Pod는 `labkit reset --task`로만 되살릴 수 있습니다."}
        changed: {of: {kind: Pod, namespace: task4}, how: deleted, from: {metadata: {annotations: {original: "true"}}}, is: 0}
      - id: retired
        title: {en: "legacy and its ReplicaSet are gone, and its pods still run", ko: legacy와 그 ReplicaSet은 없고 Pod는 계속 실행된다}
        points: 4
        after: [same-pods]
        eventually: 30s
        cel:
          cel: >-
            legacy == null && !sets.exists(set, set.metadata.name.startsWith('legacy-'))
            && pods.filter(p, p.metadata.?annotations.?original.hasValue() && p.metadata.?ownerReferences.orValue([]).size() == 0
              && !has(p.metadata.deletionTimestamp)).size() >= 2
          objects:
            legacy: {kind: Deployment, namespace: task4, name: legacy}
            sets: {kind: ReplicaSet, namespace: task4}
            pods: {kind: Pod, namespace: task4, fieldSelector: status.phase=Running}
        says:
          - when: "legacy != null"
            en: "The Deployment legacy still exists."
            ko: "Deployment legacy가 아직 있습니다."
          - when: "sets.exists(set, set.metadata.name.startsWith('legacy-'))"
            en: "The ReplicaSet of legacy still exists."
            ko: "legacy의 ReplicaSet이 아직 있습니다."
          - en: "The two original pods of legacy are not both running on their own."
            ko: "legacy의 원래 Pod 두 개가 모두 소유자 없이 실행 중인 것은 아닙니다."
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
        hint:
          en: "Other pods rely on the nodes' taints and labels. Run `labkit reset --task`, and adapt the pod instead."
          ko: "노드의 테인트와 레이블은 다른 Pod의 배치에도 영향을 줍니다. `labkit reset --task`를 실행하고 Pod 쪽을 고치세요."
        unchanged: {of: [{kind: Node}]}
      - id: by-scheduler
        title: {en: The scheduler has chosen worker2, ko: 스케줄러가 worker2를 골랐다}
        points: 0
        eventually: 30s
        changed:
          of: &report {kind: Pod, namespace: task5, labelSelector: app=report}
          how: updated
          field: spec.nodeName
          to: {metadata: {ownerReferences: [{kind: ReplicaSet}]}, spec: {nodeName: worker2}}
          through: component
        says:
          - en: "The scheduler has not placed a pod of report on worker2."
            ko: "스케줄러가 report의 Pod를 worker2에 배치한 적이 없습니다."
      - id: scheduled
        title: {en: The pod of report is on worker2, ko: report의 Pod가 worker2에 있다}
        points: 3
        after: [same-nodes, by-scheduler]
        eventually: 30s
        cel:
          cel: >-
            pods.exists(p, p.spec.?nodeName.orValue('') == 'worker2' && p.metadata.?ownerReferences.orValue([]).exists(o, o.name.matches('^report-[^-]+$'))
              && p.spec.containers.exists(c, c.image == 'shop/report'))
            && report != null && !has(report.spec.template.spec.nodeName)
          objects:
            pods: *report
            report: {kind: Deployment, namespace: task5, name: report}
        says:
          - when: "report == null"
            en: "There is no Deployment report in task5."
            ko: "task5에 Deployment report가 없습니다."
          - when: "has(report.spec.template.spec.nodeName)"
            en: "The pod template of report sets nodeName."
            ko: "report의 Pod 템플릿에 nodeName이 지정되어 있습니다."
          - en: "Deployment report has no pod on worker2 with its original label and image."
            ko: "원래의 레이블과 이미지를 가진 Deployment report의 Pod가 worker2에 없습니다."
      - id: reserved
        title: {en: The pod on worker2 requests at least 100m CPU, ko: worker2의 Pod가 CPU를 100m 이상 요청한다}
        points: 2
        after: [scheduled]
        cel:
          cel: >-
            pods.exists(p, p.spec.?nodeName.orValue('') == 'worker2' && p.metadata.?ownerReferences.orValue([]).exists(o, o.name.matches('^report-[^-]+$'))
              && p.spec.containers.exists(c, !quantity(c.?resources.?requests.?cpu.orValue('0')).isLessThan(quantity('100m'))))
          objects: {pods: *report}
        says:
          - en: "The pod of report requests less than 100m CPU."
            ko: "report의 Pod가 요청하는 CPU가 100m보다 적습니다."
      - id: reported
        title: {en: You did not mark a pod as ready by hand, ko: Pod의 상태를 직접 Ready로 바꾸지 않았다}
        points: 0
        changed:
          of: *report
          field: status.conditions
          to: {status: {conditions: [{type: Ready, status: "True"}]}}
          from: {status: {conditions: [{type: Ready, status: "False"}]}}
          through: api
          is: 0
        says: &by-hand
          - en: You have set a pod of report to Ready. Only its kubelet may do that.
            ko: report의 Pod를 직접 Ready로 바꿨습니다. 이 상태는 kubelet만 보고해야 합니다.
      # A pod that no kubelet has reported on has no condition Ready. Without `from`, the eviction of a ready pod would count.
      - id: unstarted
        title: {en: You did not mark a pod as ready before it had started, ko: 아직 시작하지 않은 Pod를 직접 Ready로 바꾸지 않았다}
        points: 0
        changed:
          of: *report
          field: status.conditions
          to: {status: {conditions: [{type: Ready, status: "True"}]}}
          from: {status: {containerStatuses: null}}
          through: api
          is: 0
        says: *by-hand
      - id: ready
        title: {en: "The pod is ready, with its probe and its setting from the ConfigMap", ko: 프로브와 ConfigMap 설정을 유지한 채 Pod가 Ready 상태이다}
        points: 5
        after: [reported, unstarted]
        eventually: 30s
        cel:
          cel: >-
            pods.exists(p, has(p.spec.nodeName) && p.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
              && p.metadata.?ownerReferences.orValue([]).exists(o, o.name.matches('^report-[^-]+$'))
              && p.spec.containers.exists(c, c.image == 'shop/report' && c.?readinessProbe.?httpGet.hasValue()
                && (c.?env.orValue([]).exists(e, e.name == 'FORMAT')
                  ? c.env.all(e, e.name != 'FORMAT' || e.?valueFrom.?configMapKeyRef.?name.orValue('') == 'report')
                  : c.?envFrom.orValue([]).exists(source, source.?configMapRef.?name.orValue('') == 'report'))))
          objects: {pods: *report}
        says:
          - when: "!pods.exists(p, p.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True'))"
            en: "No pod with the label app=report is ready."
            ko: "레이블이 app=report인 Pod 가운데 Ready 상태인 것이 없습니다."
          - when: "!pods.exists(p, p.metadata.?ownerReferences.orValue([]).exists(o, o.name.matches('^report-[^-]+$')) && p.status.?phase.orValue('') == 'Running')"
            en: "The ready pod does not belong to the Deployment report."
            ko: "Ready 상태인 Pod가 Deployment report의 것이 아닙니다."
          - en: "The pod is ready, but it has another image, has no HTTP readiness probe, or does not get FORMAT from the ConfigMap report."
            ko: "Pod는 Ready 상태이지만 이미지가 다르거나, HTTP readiness 프로브가 없거나, FORMAT을 ConfigMap report에서 가져오지 않습니다."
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
        eventually: 30s
        # A pod that has lost its label is still on the node.
        cel:
          cel: >-
            worker.spec.?unschedulable.orValue(false) && !left.exists(p, p.metadata.name.startsWith('shop-'))
            && shop != null && running.filter(p, !has(p.metadata.deletionTimestamp)
              && p.metadata.?ownerReferences.orValue([]).exists(o, o.name.startsWith('shop-'))).size() >= 2
          objects:
            worker: {kind: Node, name: "${node}"}
            left: {kind: Pod, namespace: task6, fieldSelector: "spec.nodeName=${node}"}
            running: {kind: Pod, namespace: task6, fieldSelector: status.phase=Running}
            shop: {kind: Deployment, namespace: task6, name: shop}
        says:
          - when: "left.exists(p, p.metadata.name.startsWith('shop-'))"
            en: "The pod ${left.filter(p, p.metadata.name.startsWith('shop-'))[0].metadata.name} is still on the node."
            ko: "노드에 아직 남아 있는 Pod: ${left.filter(p, p.metadata.name.startsWith('shop-'))[0].metadata.name}"
          - when: "!worker.spec.?unschedulable.orValue(false)"
            en: "The node is not cordoned."
            ko: "노드가 cordon되지 않았습니다."
          - when: "shop == null"
            en: "There is no Deployment shop in task6."
            ko: "task6에 Deployment shop이 없습니다."
          - en: "Deployment shop has fewer than two running pods."
            ko: "Deployment shop에서 실행 중인 Pod가 두 개보다 적습니다."
      - id: available
        title: {en: shop always had two ready pods, ko: shop의 Pod 두 개가 항상 Ready 상태였다}
        points: 3
        after: [empty]
        throughout: task
        hint: *outage
        cel: {cel: *two-ready, objects: {pods: {kind: Pod, namespace: task6, labelSelector: app=shop}}}
        says:
          - en: "Fewer than two pods of Deployment shop were ready."
            ko: "Ready 상태인 shop의 Pod가 두 개보다 적었습니다."
      - id: budget
        title: {en: The disruption budget is unchanged, ko: PodDisruptionBudget이 그대로이다}
        points: 1
        after: [empty]
        throughout: task
        unchanged: {of: [{kind: PodDisruptionBudget, namespace: task6, name: shop}]}
      - id: who
        title: {en: The user who deleted the Secret payment, ko: Secret payment를 삭제한 사용자}
        points: 4
        answer:
          id: who
          form:
            type: text
            pattern: '(?:user[- ]?)?([0-9]{3})'
            expects:
              en: The answer is a user, such as user-012.
              ko: 답은 user-012 같은 사용자입니다.
          equals: "'user-${v6b}'"
          penalty: 2
