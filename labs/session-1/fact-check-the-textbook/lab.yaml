# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: fact-check-the-textbook, number: "1.5"}
title: {en: Fact-check the textbook, ko: 교재의 오류 찾기}
minutes: 30
cluster:
  preset: basic
  controlPlane: {}
  nodes: {count: 1}
variants:
  page: {choice: [variable, prefix, dots]}
  replicas: {integer: [2, 4]}
  build: {integer: [10000, 99999]}
setup:
  # A network plugin keeps its settings in the same etcd.
  - etcdctl: 'put /coreos.com/network/config {"Network":"10.244.0.0/16"}'
  # The scheduler crashes three times. After the third crash it has not become the leader again, so only two transitions are
  # counted.
  - wait: 5s
  - fault: {id: first, kill: scheduler/0}
  - wait: 40s
  - fault: {id: second, kill: scheduler/0}
  - wait: 12s
  - fault: {id: third, kill: scheduler/0}
  - wait: 90s
tasks:
  - id: shell
    checks:
      - id: stopped
        points: 4
        answer:
          form:
            type: choice
            options: [shell, kubectl, server, etcd]
            aliases: {shell: [bash, dash, fish, sh, zsh, 셸, 쉘], server: [API server, kube-apiserver, 서버, API 서버]}
          equals: "'shell'"
          penalty: 2
  - id: kubectl
    checks:
      - id: key
        points: 4
        answer: {form: {type: text, shape: key}, equals: "'/coreos.com/network/config'"}
  - id: method
    checks:
      - id: shop
        points: 4
        has: {of: service/shop, fields: {spec: {ports: [{port: 80}]}}}
  - id: moved
    checks:
      - id: changes
        points: 4
        live: true
        answer:
          form: {type: number}
          equals: {cel: lease.spec.leaseTransitions, objects: {lease: lease/kube-scheduler -n kube-system}}
          measuredWhen: "true"
          penalty: 2
  - id: silence
    checks:
      - id: path
        points: 4
        answer: {form: {type: text, shape: key}, equals: "'/registry/services/specs/default/kubernetes'"}
  - id: your-turn
    deletes: [deployment/reports]
    setup:
      - kubectl: delete pod checkout --ignore-not-found
      - only: {page: variable}
        kubectl: run checkout --image=nginx --env=SHOP_BUILD=${build}
      - only: {page: variable}
        apply: setup/runbook-variable.yaml
      - only: {page: prefix}
        etcdctl: put /shop/builds/current ${build}
      - only: {page: prefix}
        apply: setup/runbook-prefix.yaml
      - only: {page: dots}
        kubectl: run checkout --image=nginx --annotations=shop.example/build=${build}
      - only: {page: dots}
        apply: setup/runbook-dots.yaml
      - wait: 5s
    checks:
      - id: deployed
        points: 2
        runs: {of: deployment/reports, image: nginx}
      - id: ready
        points: 4
        after: [deployed]
        runs: {of: deployment/reports, pods: "${replicas}"}
      - id: build
        points: 7
        answer: {form: {type: number}, equals: "'${build}'"}
