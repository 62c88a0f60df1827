# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: be-the-scheduler, number: "5.3"}
title: {en: Be the scheduler, ko: 스케줄러가 되어보기}
minutes: 25
cluster:
  preset: basic
  nodes: {count: 3}
variants:
  tainted: {choice: [worker1, worker2, worker3]}
setup:
  - patch: {kind: Node, name: worker3, patch: {spec: {unschedulable: true}}}
  - apply:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: job-1, labels: {app: job}}
          spec: &job
            schedulerName: mine
            containers: [{name: job, image: "nginx:1.27"}]
        - {apiVersion: v1, kind: Pod, metadata: {name: job-2, labels: {app: job}}, spec: *job}
        - {apiVersion: v1, kind: Pod, metadata: {name: job-3, labels: {app: job}}, spec: *job}
        - {apiVersion: v1, kind: Pod, metadata: {name: job-4, labels: {app: job}}, spec: *job}
tasks:
  - id: one-pod
    checks:
      - id: cordoned
        points: 0
        throughout: task
        any:
          - has: {of: node/worker3, fields: {spec: {unschedulable: true}}}
          # A pod is Pending for a moment after its binding.
          - pods: {of: pods -l app=job, on: worker3, are: Pending, count: 0}
      - id: on-worker3
        points: 6
        after: [cordoned]
        eventually: 30s
        # Only a Binding can set the node of an existing pod.
        changed: {of: pods -l app=job, how: updated, field: spec.nodeName, to: {spec: {nodeName: worker3}}, through: api}
      - id: twice
        points: 3
        # Released submissions contain no refused requests, so the second Binding cannot be required.
        after: [on-worker3]
        answer:
          form:
            type: choice
            options: [AlreadyExists, BadRequest, Conflict, Forbidden, Invalid, NotFound]
            aliases:
              BadRequest: ["400*", Error from server (BadRequest)*]
              Conflict: ["409*", Error from server (Conflict)*]
              Forbidden: ["403*", Error from server (Forbidden)*]
              NotFound: ["404*", Error from server (NotFound)*]
          equals: "'Conflict'"
          penalty: 2
          freeTries: 2
  - id: all-pods
    checks:
      - id: all-run
        points: 6
        of: pods -l app=job
        all:
          - pods: {are: Running, count: {atLeast: 4}, fields: {spec: {schedulerName: mine}}}
          - pods: {on: worker1, count: {atLeast: 2}}
          - pods: {on: worker2, count: 0}
          - has:
              of: pods -l app=job --show-managed-fields
              fields: {metadata: {managedFields: [{fieldsV1: {"f:spec": {"f:nodeName": {$not: null}}}}]}}
              count: 0
            says: [{en: "A job got its node from its manifest, not from a Binding.", ko: Binding이 아니라 매니페스트로 노드를 정한 job이 있습니다.}]
  - id: your-turn
    setup:
      - kubectl: uncordon worker1 worker2 worker3
      - kubectl: taint node ${tainted} dedicated=finance:NoSchedule --overwrite
      - only: {tainted: worker1}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: monitor, namespace: kube-system}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: monitor}}
                template:
                  metadata: {labels: {app: monitor}}
                  spec:
                    nodeName: worker2
                    containers: &monitor [{name: monitor, image: "nginx:1.27", resources: {requests: {cpu: 500m}}}]
      - only: {tainted: worker2}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: monitor, namespace: kube-system}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: monitor}}
                template:
                  metadata: {labels: {app: monitor}}
                  spec:
                    nodeName: worker3
                    containers: *monitor
      - only: {tainted: worker3}
        apply:
          manifest:
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: monitor, namespace: kube-system}
              spec:
                strategy: {type: Recreate}
                selector: {matchLabels: {app: monitor}}
                template:
                  metadata: {labels: {app: monitor}}
                  spec:
                    nodeName: worker1
                    containers: *monitor
      # A StatefulSet replaces a pod under the same name, so a wrong binding can be tried again.
      - apply: {file: night-shift.yaml}
      - wait: 3s
    mayChange: [pods -A]
    checks:
      - id: placed
        points: 0
        runs: statefulsets -n night
      - id: feasible
        points: 10
        after: [placed]
        # The kubelets have checked the requests, but not the taint.
        pods:
          of: pods -n night -l app,app!=invoice
          fields: {spec: {nodeName: {$not: "${tainted}"}}}
