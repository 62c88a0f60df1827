# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: inside-the-store, number: "2.2"}
title: {en: Inside Kubernetes' store, ko: 쿠버네티스 저장소 들여다보기}
minutes: 15
objectives:
  - en: You can find the key under which the API server stores an object in etcd, and read the object there.
    ko: API 서버가 오브젝트를 저장한 etcd 키를 찾아 그 내용을 읽을 수 있습니다.
  - en: You can explain why access to etcd is more powerful than any Kubernetes permission.
    ko: etcd 접근 권한이 왜 쿠버네티스의 어떤 권한보다 강한지 설명할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
  nodes: {count: 1}
submission: {allow: [etcdctl, request, apply, create, replace, patch, delete, node, wait, fastForward, answer]}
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
        answer: {id: node-key, oneOf: "['/registry/minions/worker1', 'registry/minions/worker1', 'minions/worker1']"}
      - id: password
        title: {en: You read the password in etcd, ko: etcd에서 비밀번호를 읽었다}
        points: 3
        answer: {id: password, equals: "'blue-whale-42'"}
  - id: write
    title: {en: Write a RoleBinding without permission, ko: API 서버가 거부한 권한을 etcd에 직접 쓰기}
    hints:
      - afterFailed: jane-reads
        en: "Mary's permission is the value of one key: etcdctl get /registry/rolebindings/default/mary"
        ko: "Mary의 권한은 키 하나의 값입니다: etcdctl get /registry/rolebindings/default/mary"
      - afterFailed: jane-reads
        en: "Replace every mary in that value with jane, including the user name, and store the result under the key /registry/rolebindings/default/jane. The instructions show the full command."
        ko: "그 값에서 mary를 jane으로 바꾸어 /registry/rolebindings/default/jane 키에 저장하세요. 본문에 전체 명령이 있습니다."
      - afterFailed: no-request
        en: "An administrator created a RoleBinding through the API server. If you left out `--as jane`, that administrator was you. Run `labkit reset` to start over."
        ko: "관리자가 API 서버를 통해 RoleBinding을 만들었습니다. --as jane을 빠뜨렸다면 여러분이 만든 것입니다. labkit reset으로 새로 시작하세요."
    checks:
      - id: jane-reads
        title: {en: Jane has the same permission as Mary, ko: Jane에게 Mary와 같은 권한이 있다}
        points: 4
        can: {as: jane, verb: get, resource: secrets, name: db}
      - id: no-request
        title: {en: No RoleBinding was created through the API server, ko: API 서버를 통해 만든 RoleBinding은 없다}
        points: 1
        after: [jane-reads]
        requests: {verb: create, resource: rolebindings.rbac.authorization.k8s.io, code: 201, is: 0}
