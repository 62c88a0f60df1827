# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: rest-by-curl, number: "3.1"}
title: {en: REST by curl, ko: curl로 REST API 다루기}
minutes: 25
cluster:
  etcd: {members: 1}
  # As on most clusters, a request without credentials is treated as system:anonymous, which has almost no permissions.
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
variants:
  scope: {choice: [Namespaced, Cluster]}
  version: {choice: [v1alpha1, v1beta2, v2]}
  closes: {integer: [17, 23]}
setup:
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec: {containers: [{name: web, image: nginx}]}
tasks:
  - id: create
    deletes: [pod/shop]
    checks:
      - id: anonymous
        points: 1
        requests: {client: curl, by: "system:anonymous", verb: create, resource: pods, code: 403}
      - id: invalid
        points: 1
        requests: {client: curl, verb: create, resource: pods, code: 422}
      - id: taken
        points: 1
        requests: {client: curl, verb: create, resource: pods, code: 409}
      - id: created
        points: 3
        changed: {of: pod/shop, how: created, client: curl}
      - id: order
        points: 4
        after: [anonymous, invalid, taken]
        answer: {form: {type: list, of: number, length: 3}, equals: "[403, 422, 409]", penalty: 2, freeTries: 2}
  - id: kubectl
    deletes: [pod/web]
    checks:
      - id: labelled
        points: 1
        changed: {of: pod/shop .metadata.labels.tier, to: {metadata: {labels: {tier: front}}}, client: kubectl}
      - id: method
        points: 2
        after: [labelled]
        answer:
          form:
            type: choice
            options: [GET, POST, PUT, PATCH, DELETE]
            aliases: {POST: [HTTP POST, 포스트], PUT: [HTTP PUT, 풋], PATCH: [HTTP PATCH, 패치]}
          equals: "'PATCH'"
          penalty: 1
      - id: deleted
        points: 2
        after: [labelled]
        changed: {of: pod/web, how: deleted, client: curl}
  - id: your-turn
    setup:
      - apply: setup/storefront.yaml
      - wait: 1s
      - kubectl: |
          create -n storefront -f -
          apiVersion: shop.example/${version}
          kind: Sign
          metadata: {name: door}
          spec: {text: closed, closesAt: ${closes}}
    checks:
      - id: sent
        points: 0
        changed: {of: {kind: Sign, name: door}, field: spec.text, to: {spec: {text: open}}, exceptClient: kubectl}
      - id: kept
        points: 3
        after: [sent]
        has: {of: Sign/door -n storefront, fields: {spec: {closesAt: "${closes}"}}}
      - id: open
        points: 6
        after: [kept]
        has: {of: Sign/door -n storefront, fields: {spec: {text: open}}}
