# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: inside-the-store, number: "2.2"}
title: {en: Inside Kubernetes' store, ko: 쿠버네티스 저장소 들여다보기}
minutes: 25
cluster:
  etcd: {members: 1}
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
  nodes: {count: 1}
variants:
  backdoor: {choice: [rule, subject, binding]}
  suffix: {integer: [100, 999]}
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
    checks:
      - id: node-key
        points: 2
        answer: {form: {type: text, shape: storedKey}, equals: "'/registry/minions/worker1'", penalty: 1, freeTries: 2}
      - id: fetched
        points: 0
        trace: {order: [{from: etcdctl, kind: Range, fields: {key: /registry/secrets/default/db}}]}
      - id: password
        points: 3
        after: [fetched]
        answer: {form: {type: text, shape: word}, equals: "'blue-whale-42'"}
  - id: write
    checks:
      - id: stored
        points: 0
        changed:
          of: rolebinding/jane
          to: {roleRef: {kind: Role, name: secret-reader}, subjects: {$exactly: [{kind: User, name: jane}]}}
          through: etcd
      - id: no-request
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
    checks:
      - id: key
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
