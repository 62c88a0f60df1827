# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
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
      - id: node-key
        title: {en: You found the key of the worker1 node, ko: 노드 worker1의 키를 찾았다}
        points: 2
        answer: {form: {type: text, shape: storedKey}, equals: "'/registry/minions/worker1'", penalty: 1, freeTries: 2}
      - id: fetched
        title: {en: You read the Secret's key with etcdctl, ko: etcdctl로 Secret의 키를 읽었다}
        points: 0
        waivedFor: ["66b536d6074c2765", "a653e667c2ef8d21"]
        trace: {order: [{from: etcdctl, kind: Range, fields: {key: /registry/secrets/default/db}}]}
      - id: password
        title: {en: You worked out the password, ko: 비밀번호를 알아냈다}
        points: 3
        after: [fetched]
        answer: {form: {type: text, shape: word}, equals: "'blue-whale-42'"}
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
        en: "Without `--as jane`, kubectl acts as the administrator. Undo that change."
        ko: "`--as jane`이 없으면 kubectl은 관리자로 동작합니다. 그 변경을 되돌리세요."
    checks:
      - id: stored
        title: {en: You wrote the RoleBinding jane directly to etcd, ko: RoleBinding jane을 etcd에 직접 썼다}
        points: 0
        changed:
          of: rolebinding/jane
          to: {roleRef: {kind: Role, name: secret-reader}, subjects: {$exactly: [{kind: User, name: jane}]}}
          through: etcd
      - id: no-request
        title: {en: All other roles and bindings are as they were, ko: 다른 Role과 바인딩은 모두 그대로다}
        points: 1
        after: [stored]
        unchanged:
          of: [roles -A, rolebindings -A, clusterroles, clusterrolebindings]
          except: [rolebinding/jane]
          nothingAdded: true
      - id: jane-reads
        points: 4
        after: [no-request]
        can: {as: jane, verb: get, resource: secrets, name: db}
  - id: your-turn
    title: {en: "Your turn: find the back door", ko: "직접 해 보기: 백도어 찾기"}
    mayChange: [roles -n billing, rolebindings -n billing, clusterrolebindings, secret/bank -n billing .data]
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
      - id: closed
        points: 1
        after: [key]
        eventually: 1s
        can: {as: support, verb: "get,list,watch", resource: secrets, namespace: billing, name: bank, is: false}
      - id: no-more
        title: {en: Neither user has any further permissions, ko: 두 사용자에게 그 밖의 권한은 없다}
        points: 0
        after: [closed]
        all:
          - canOnly: {as: support, rules: [{verb: "get,list,watch", resource: configmaps, namespace: billing}]}
          - canOnly: {as: payments, rules: [{verb: "get,list,watch", resource: secrets, namespace: billing}]}
      - id: payments
        points: 2
        after: [no-more]
        all:
          - can: {as: support, verb: get, resource: configmaps, namespace: billing}
          - can: {as: payments, verb: get, resource: secrets, namespace: billing, name: bank}
      - id: support
        points: 2
        after: [payments]
        can: {as: support, verb: "create,update,patch,delete", resource: configmaps, namespace: billing, is: false}
