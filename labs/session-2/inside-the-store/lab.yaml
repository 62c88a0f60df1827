# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: inside-the-store, number: "2.2"}
title: {en: Inside Kubernetes' store, ko: 쿠버네티스 저장소 들여다보기}
minutes: 25
objectives:
  - en: You can find the key under which the API server stores an object in etcd, and read the object there.
    ko: API 서버가 오브젝트를 저장한 etcd 키를 찾아 그 내용을 읽을 수 있습니다.
  - en: You can explain why access to etcd is more powerful than any Kubernetes permission.
    ko: etcd 접근 권한이 왜 쿠버네티스의 어떤 권한보다 강한지 설명할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
  nodes: {count: 1}
variants:
  backdoor: {choice: [rule, subject, binding]}
  suffix: {integer: [100, 999]}
submission:
  allow: [etcdctl, kubectl, request, apply, create, replace, patch, delete, node, wait, fastForward, answer]
  continues: ["7423721837514990638", "5943283009476821486"]
setup:
  - create:
      manifest:
        - apiVersion: v1
          kind: Secret
          metadata: {name: db}
          stringData: {password: blue-whale-42}
        - apiVersion: rbac.authorization.k8s.io/v1
          kind: Role
          metadata: {name: secret-reader}
          rules: [{apiGroups: [""], resources: [secrets], verbs: [get]}]
        - apiVersion: rbac.authorization.k8s.io/v1
          kind: RoleBinding
          metadata: {name: mary}
          roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: secret-reader}
          subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: mary}]
tasks:
  - id: read
    title: {en: Read a Secret without permission, ko: API 서버가 보여 주지 않는 Secret 읽기}
    hints:
      - afterFailed: node-key
        en: "The key ends with the name worker1: etcdctl get /registry/ --prefix --keys-only | grep worker1"
        ko: "키의 끝에 worker1이라는 이름이 있습니다: etcdctl get /registry/ --prefix --keys-only | grep worker1"
      - afterFailed: node-key
        en: The node's Lease and Events also contain its name. Inspect the remaining key with `etcdctl get KEY`.
        ko: 이 노드의 Lease와 Event도 같은 이름을 씁니다. 나머지 키의 값을 etcdctl get KEY로 확인해 보세요.
      - afterFailed: password
        en: "In the value, look for \"data\". Its contents are base64-encoded: echo TEXT | base64 -d"
        ko: "값에서 \"data\"를 찾으세요. 거기 있는 글자는 base64입니다: echo 글자 | base64 -d"
    checks:
      - id: listed
        title: {en: You looked at the keys with etcdctl, ko: etcdctl로 키를 살펴보았다}
        points: 0
        waivedFor: &reads-not-recorded ["66b536d6074c2765", "a653e667c2ef8d21"]
        trace: {order: [{from: etcdctl, kind: Range}]}
        says:
          - en: "etcdctl has not read any key yet."
            ko: "아직 etcdctl로 읽은 키가 없습니다."
      - id: node-key
        title: {en: You found the key of the worker1 node, ko: 노드 worker1의 키를 찾았다}
        points: 2
        after: [listed]
        answer: {id: node-key, form: {type: text, shape: storedKey}, equals: "'/registry/minions/worker1'", penalty: 1, freeTries: 2}
      - id: fetched
        title: {en: You read the Secret's key with etcdctl, ko: etcdctl로 Secret의 키를 읽었다}
        points: 0
        waivedFor: *reads-not-recorded
        trace: {order: [{from: etcdctl, kind: Range, fields: {key: /registry/secrets/default/db}}]}
        says:
          - en: "etcdctl has not asked for the key /registry/secrets/default/db yet."
            ko: "아직 etcdctl로 키 /registry/secrets/default/db를 요청하지 않았습니다."
      - id: password
        title: {en: You worked out the password, ko: 비밀번호를 알아냈다}
        points: 3
        after: [fetched]
        answer: {id: password, form: {type: text, shape: word}, equals: "'blue-whale-42'"}
  - id: write
    title: {en: Write a RoleBinding without permission, ko: API 서버가 거부한 권한을 etcd에 직접 쓰기}
    hints:
      - afterFailed: stored
        en: "Mary's permission is the value of one key: etcdctl get /registry/rolebindings/default/mary"
        ko: "Mary의 권한은 키 하나의 값입니다: etcdctl get /registry/rolebindings/default/mary"
      - afterFailed: stored
        en: "Replace every mary in that value with jane, including the user name, and store the result under the key /registry/rolebindings/default/jane."
        ko: "그 값에서 mary를 jane으로 바꾸어 /registry/rolebindings/default/jane 키에 저장하세요."
      - afterFailed: no-request
        en: "Without `--as jane`, kubectl acts as the administrator. Undo that change, or run `labkit reset --task`."
        ko: "`--as jane`이 없으면 kubectl은 관리자로 동작합니다. 그 변경을 되돌리거나 `labkit reset --task`를 실행하세요."
    checks:
      - id: stored
        title: {en: You wrote the RoleBinding jane directly to etcd, ko: RoleBinding jane을 etcd에 직접 썼다}
        points: 0
        changed:
          of: {kind: RoleBinding, name: jane, namespace: default}
          to: {roleRef: {kind: Role, name: secret-reader}, subjects: [{kind: User, name: jane}]}
          through: etcd
        says:
          - when: "jane == null"
            objects: {jane: {kind: RoleBinding, name: jane}}
            en: "There is no RoleBinding jane in the namespace default."
            ko: "default 네임스페이스에 RoleBinding jane이 없습니다."
          - when: "jane.roleRef.name != 'secret-reader' || !has(jane.subjects) || !jane.subjects.exists(s, s.kind == 'User' && s.name == 'jane')"
            objects: {jane: {kind: RoleBinding, name: jane}}
            en: "The RoleBinding jane does not give the Role secret-reader to the user jane."
            ko: "RoleBinding jane이 사용자 jane에게 Role secret-reader를 부여하지 않습니다."
          - en: "The RoleBinding jane exists, but etcdctl did not write it in this form during this task."
            ko: "RoleBinding jane은 있지만, 이 과제에서 etcdctl로 쓴 내용이 아닙니다."
      - id: only-jane
        title: {en: The RoleBinding names nobody but Jane, ko: RoleBinding에는 Jane만 들어 있다}
        points: 0
        after: [stored]
        cel:
          cel: "jane != null && has(jane.subjects) && jane.subjects.all(s, s.name == 'jane')"
          objects: {jane: {kind: RoleBinding, name: jane}}
        says:
          - en: "The RoleBinding jane is gone, or its subjects are not just Jane."
            ko: "RoleBinding jane이 없거나, subjects가 Jane 한 명이 아닙니다."
      - id: no-request
        title: {en: All other roles and bindings are as they were, ko: 다른 Role과 바인딩은 모두 그대로다}
        points: 1
        after: [only-jane]
        unchanged:
          of: [{kind: Role}, {kind: RoleBinding}, {kind: ClusterRole}, {kind: ClusterRoleBinding}]
          except: [{kind: RoleBinding, name: jane, namespace: default}]
          nothingAdded: true
      - id: jane-reads
        title: {en: Jane has the same permission as Mary, ko: Jane에게 Mary와 같은 권한이 있다}
        points: 4
        after: [no-request]
        can: {as: jane, verb: get, resource: secrets, name: db}
  - id: your-turn
    title: {en: "Your turn: find the back door", ko: "직접 해 보기: 백도어 찾기"}
    setup:
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: billing}}
            - {apiVersion: v1, kind: Secret, metadata: {name: bank, namespace: billing}, stringData: {token: red-fox-17}}
      - kubectl: -n billing create role payments-${suffix} --verb=get --resource=secrets
      - kubectl: -n billing create rolebinding payments-${suffix} --role=payments-${suffix} --user=payments
      - kubectl: -n billing create role support-${suffix} --verb=get --resource=configmaps
      - kubectl: -n billing create rolebinding support-${suffix} --role=support-${suffix} --user=support
      - only: {backdoor: rule}
        etcdctl: >-
          put /registry/roles/billing/support-${suffix}
          '{"apiVersion":"rbac.authorization.k8s.io/v1","kind":"Role",
          "metadata":{"name":"support-${suffix}","namespace":"billing","uid":"5b1f0c52-7d3e-4a86-9c41-2e8f6a0d7${suffix}"},
          "rules":[{"apiGroups":[""],"resources":["*"],"verbs":["get"]}]}'
      - only: {backdoor: subject}
        etcdctl: >-
          put /registry/rolebindings/billing/payments-${suffix}
          '{"apiVersion":"rbac.authorization.k8s.io/v1","kind":"RoleBinding",
          "metadata":{"name":"payments-${suffix}","namespace":"billing","uid":"5b1f0c52-7d3e-4a86-9c41-2e8f6a0d7${suffix}"},
          "subjects":[{"apiGroup":"rbac.authorization.k8s.io","kind":"User","name":"payments"},
          {"apiGroup":"rbac.authorization.k8s.io","kind":"Group","name":"system:authenticated"}],
          "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"Role","name":"payments-${suffix}"}}'
      - only: {backdoor: binding}
        etcdctl: >-
          put /registry/clusterrolebindings/system:metrics-${suffix}
          '{"apiVersion":"rbac.authorization.k8s.io/v1","kind":"ClusterRoleBinding",
          "metadata":{"name":"system:metrics-${suffix}","uid":"5b1f0c52-7d3e-4a86-9c41-2e8f6a0d7${suffix}"},
          "subjects":[{"apiGroup":"rbac.authorization.k8s.io","kind":"User","name":"support"}],
          "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"ClusterRole","name":"cluster-admin"}}'
      - wait: 100ms
    hints:
      - afterFailed: key
        en: "The intruder bypassed the API server, but not etcd. What does etcd record about every write?"
        ko: "침입자는 API 서버는 건너뛰었지만 etcd는 건너뛰지 못했습니다. etcd는 쓰기마다 무엇을 기록하나요?"
      - en: "Each key has the revision of its last change. List the newest first: etcdctl get /registry/ --prefix --keys-only --sort-by=MODIFY --order=DESCEND --limit=10"
        ko: "키마다 마지막으로 바뀐 리비전이 있습니다. 최근 것부터 나열해 보세요: etcdctl get /registry/ --prefix --keys-only --sort-by=MODIFY --order=DESCEND --limit=10"
      - en: "Read the newest key that contains `role` with `-w fields`. If its Version is 1, the intruder created it, so delete it. Otherwise, use `kubectl edit` to remove what grants too much. With --rev, etcd shows the old value for a few minutes."
        ko: "`role`이 들어간 키 가운데 가장 최근 것을 `-w fields`로 읽으세요. Version이 1이면 침입자가 만든 키이니 지우세요. 아니라면 `kubectl edit`으로 지나친 권한을 없애세요. 몇 분 동안은 --rev로 예전 값도 볼 수 있습니다."
    explanation:
      en: "A direct write to etcd appears in no audit log of the API server, and the intruder can forge every field in the value. The key's revision is assigned by etcd, so it still shows what changed last. After a real break-in, you would also replace etcd's CA, its certificates, and all Secrets."
      ko: "etcd에 직접 쓴 내용은 API 서버의 감사 로그에 남지 않고, 침입자는 값 안의 어떤 필드든 위조할 수 있습니다. 하지만 리비전은 etcd가 매기므로 무엇이 마지막에 바뀌었는지는 드러납니다. 실제 침입이라면 etcd의 CA와 인증서, 모든 Secret도 교체해야 합니다."
    checks:
      - id: key
        title: {en: You found the key that the intruder wrote, ko: 침입자가 쓴 키를 찾았다}
        points: 2
        answer:
          id: forged-key
          form: {type: text, shape: storedKey}
          equals: >-
            '/registry/' + {'rule': 'roles/billing/support-${suffix}', 'subject': 'rolebindings/billing/payments-${suffix}',
            'binding': 'clusterrolebindings/system:metrics-${suffix}'}['${backdoor}']
          penalty: 1
          freeTries: 2
      - id: intact
        title: {en: "The Secret and the cluster's own roles and bindings are intact", ko: Secret과 클러스터의 기본 Role과 바인딩은 그대로다}
        points: 0
        hint:
          en: Undo only what the intruder wrote. To start this task again, run `labkit reset --task`.
          ko: 침입자가 쓴 것만 되돌리세요. 이 과제를 다시 하려면 `labkit reset --task`를 실행하세요.
        unchanged:
          of:
            - {kind: Secret, name: bank, namespace: billing}
            - {kind: ClusterRole}
            - {kind: ClusterRoleBinding, labelSelector: kubernetes.io/bootstrapping}
            - {kind: Role, labelSelector: kubernetes.io/bootstrapping}
            - {kind: RoleBinding, labelSelector: kubernetes.io/bootstrapping}
          except: [{kind: Secret, name: bank, namespace: billing, fields: [data]}]
      - id: closed
        title: {en: The user support cannot read the Secret, ko: 사용자 support는 Secret을 읽을 수 없다}
        points: 1
        after: [key, intact]
        eventually: 1s
        can: {as: support, verb: "get,list,watch", resource: secrets, namespace: billing, name: bank, is: false}
      - id: no-more
        title: {en: Neither user has any further permissions, ko: 두 사용자에게 그 밖의 권한은 없다}
        points: 0
        after: [closed]
        cel:
          cel: >-
            (bindings + clusterBindings).filter(b, has(b.subjects)
            && !(b.roleRef.kind == 'ClusterRole' && b.roleRef.name in ['system:basic-user', 'system:discovery', 'system:public-info-viewer'])).all(b,
            b.subjects.filter(s, s.name in ['support', 'payments', 'system:authenticated']).all(s,
            (b.roleRef.kind == 'Role' ? roles.filter(r, r.metadata.namespace == b.metadata.namespace) : clusterRoles)
            .filter(r, r.metadata.name == b.roleRef.name && has(r.rules)).all(r, r.rules.all(rule,
            s.kind == 'User' && has(b.metadata.namespace) && b.metadata.namespace == 'billing'
            && has(rule.resources) && rule.resources == [s.name == 'support' ? 'configmaps' : 'secrets']
            && rule.verbs.all(verb, verb in ['get', 'list', 'watch'])))))
          objects:
            bindings: {kind: RoleBinding, allNamespaces: true}
            clusterBindings: {kind: ClusterRoleBinding}
            roles: {kind: Role, allNamespaces: true}
            clusterRoles: {kind: ClusterRole}
        says:
          - en: "A binding gives support more than reading ConfigMaps in billing, or payments more than reading Secrets there. Groups and other namespaces count, too."
            ko: "support에게 billing의 ConfigMap 읽기 외의 권한을, 또는 payments에게 billing의 Secret 읽기 외의 권한을 주는 바인딩이 있습니다. 그룹과 다른 네임스페이스도 확인하세요."
      - id: configmaps
        title: {en: The user support can still read ConfigMaps, ko: 사용자 support는 여전히 ConfigMap을 읽을 수 있다}
        points: 0
        after: [no-more]
        hint: &too-much
          en: You also removed a permission that is needed. Grant it again, or run `labkit reset --task`.
          ko: 필요한 권한까지 없앴습니다. 그 권한을 다시 부여하거나 `labkit reset --task`를 실행하세요.
        can: {as: support, verb: get, resource: configmaps, namespace: billing}
      - id: payments
        title: {en: The user payments can still read it, ko: 사용자 payments는 여전히 읽을 수 있다}
        points: 2
        after: [configmaps]
        hint: *too-much
        can: {as: payments, verb: get, resource: secrets, namespace: billing, name: bank}
      - id: support
        title: {en: The user support cannot change ConfigMaps, ko: 사용자 support는 ConfigMap을 바꿀 수 없다}
        points: 2
        after: [payments]
        can: {as: support, verb: "create,update,patch,delete", resource: configmaps, namespace: billing, is: false}
