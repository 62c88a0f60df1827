# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: finalizers, number: "4.5"}
title: {en: "Owners, finalizers, garbage", ko: "소유자, 파이널라이저, 가비지 컬렉션"}
minutes: 25
cluster:
  preset: basic
  images:
    "shop:1": {onSigterm: ignores}
variants:
  cause: {choice: [finalizer, grace-period]}
  user: {choice: [export, invoices, mailer, taxes]}
setup:
  - create:
      manifest:
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: databases.shop.example}
        spec:
          group: shop.example
          scope: Namespaced
          names: {kind: Database, plural: databases, singular: database}
          versions:
            - name: v1
              served: true
              storage: true
              schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
  - create:
      manifest: {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
  - create:
      manifest:
        apiVersion: shop.example/v1
        kind: Database
        metadata: {name: orders, namespace: shop, finalizers: [shop.example/final-backup]}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, namespace: shop, labels: {app: web}}
        spec:
          replicas: 2
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              terminationGracePeriodSeconds: 60
              containers: [{name: web, image: "shop:1"}]
  - wait:
      until:
        cel: "web != null && has(web.status.readyReplicas) && web.status.readyReplicas == 2"
        objects: {web: deployment/web -n shop}
      atMost: 60s
tasks:
  - id: owner
    deletes: [deployment/web -n shop]
    checks:
      - id: foreground
        points: 0
        hide: wanted
        changed: {of: deployment/web -n shop, how: deleted, to: {metadata: {finalizers: [foregroundDeletion]}}}
      - id: pods-first
        points: 3
        after: [foreground]
        trace:
          order:
            - {kind: DELETED, text: pods shop/web}
            - {kind: DELETED, text: deployments.apps shop/web}
        says:
          - en: "web still exists, or it disappeared before its pods."
            ko: "web이 아직 있거나, Pod보다 먼저 사라졌습니다."
      - id: waits-for
        points: 2
        after: [pods-first]
        answer: {form: {type: text, shape: name}, equals: "'foregroundDeletion'"}
  - id: stuck
    checks:
      # A student who has already freed the namespace must have deleted it, too.
      - id: deleted
        points: 1
        sometime: task
        any:
          - has: {of: namespace/shop, fields: {status: {phase: Terminating}}}
          - gone: namespace/shop
      - id: blocker
        points: 2
        after: [deleted]
        answer: {form: {type: text, shape: name}, equals: "'orders'"}
  - id: force
    checks:
      - id: ghost
        points: 2
        all:
          - gone: namespace/shop
          - has: Database/orders -n shop
  - id: clean-up
    checks:
      - id: clean
        points: 5
        all:
          - has: {of: namespace/shop, fields: {status: {phase: Active}}}
          - has: crd/databases.shop.example
          - gone: Database/orders -n shop
  - id: your-turn
    deletes: ["pod/${user} -n billing"]
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: billing}}}
      - kubectl: run export -n billing --image=nginx:1.27 --labels=team=billing
      - kubectl: run invoices -n billing --image=nginx:1.27 --labels=team=billing
      - kubectl: run mailer -n billing --image=nginx:1.27 --labels=team=billing
      - kubectl: run taxes -n billing --image=nginx:1.27 --labels=team=billing
      - delete: {kind: Pod, namespace: billing, name: "${user}", gracePeriodSeconds: 0}
      - apply: setup/pod.yaml
      - only: {cause: finalizer}
        apply: setup/reports-finalizer.yaml
      - only: {cause: grace-period}
        apply: setup/reports-grace-period.yaml
      - wait:
          until:
            cel: "pods.filter(p, p.status.phase == 'Running').size() >= 5"
            objects: {pods: pods -n billing}
          atMost: 6m
      - only: {cause: finalizer}
        patch: {kind: Pod, namespace: billing, name: reports-0, patch: {metadata: {finalizers: [shop.example/final-backup]}}}
      - kubectl: delete statefulset reports -n billing --cascade=foreground --wait=false
      - kubectl: delete persistentvolumeclaim archive -n billing --wait=false
      - wait: 5s
    checks:
      - id: rest
        points: 0
        unchanged:
          of: [pods -n billing]
          except: ["pod/${user} -n billing", pod/reports-0 -n billing, pods -n billing .metadata.labels]
      - id: protected
        points: 0
        changed: {of: pvc/archive -n billing, how: deleted, through: api, is: 0}
      - id: reports
        points: 5
        after: [rest]
        all:
          - gone: statefulset/reports -n billing
          - gone: pod/reports-0 -n billing
      - id: archive
        points: 5
        after: [rest, protected]
        all:
          - gone: pvc/archive -n billing
          - pods: {of: pods -n billing, uses: pvc/archive, count: 0}
