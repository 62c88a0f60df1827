# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: black-friday, number: "4.7"}
title: {en: Black Friday, ko: 블랙 프라이데이}
minutes: 25
picture: application
cluster:
  preset: basic
  controllerManager: {flags: {concurrent-replicaset-syncs: "1"}}
  nodes: {count: 3}
variants:
  workload: {choice: [statefulset, daemonset]}
  lost: {choice: [1, 2]}
setup:
  - apply: {file: shops.yaml}
  - wait:
      until:
        cel: "toys != null && has(toys.status.readyReplicas) && toys.status.readyReplicas == 1"
        objects: {toys: deployment/toys}
      atMost: 60s
  - wait: 5s
  - stop: controllerManager
  - delete: {kind: Pod, all: true}
  - fault: {id: slow-connection, delay: {link: "controllerManager | apiServer", by: 2s}}
tasks:
  - id: queue
    checks:
      - id: first
        points: 2
        eventually: 60s
        changed: {of: pods, how: created, through: component}
      - id: seconds
        points: 3
        after: [first]
        answer: {form: {type: number, unit: seconds}, equals: "8", tolerance: 1, penalty: 2, freeTries: 1}
  - id: jump
    checks:
      - id: served
        points: 4
        eventually: 20s
        of: pods -l app=toys --show-managed-fields
        all:
          # The controller manager manages the spec of the pods that it has created, but not of those that it has adopted.
          - has:
              fields: {metadata: {managedFields: [{manager: kube-controller-manager, fieldsV1: {"f:spec": {$not: null}}}]}}
              count: 0
            says: &late
              - en: "The controller has already created a pod for toys."
                ko: "컨트롤러가 이미 toys의 Pod를 만들었습니다."
          # The first pod was created before midnight.
          - has:
              of: &created events --field-selector reason=SuccessfulCreate,involvedObject.name=toys-5557bf46bc
              count: {atMost: 1}
            says: *late
          - pods:
              are: Running
              count: {atLeast: 1}
              image: nginx:1.27
              fields: {metadata: {labels: {pod-template-hash: 5557bf46bc}}}
  - id: drain
    checks:
      - id: drained
        points: 1
        pods: {of: deployment/shop-40, are: Running}
      - id: one-pod
        points: 2
        after: [drained]
        all:
          - pods: {of: deployment/toys, count: 1}
          - pods: {of: pods -l app=toys, count: 1}
      - id: created
        points: 3
        after: [one-pod]
        answer:
          form: {type: number}
          equals:
            cel: "created.size() - 1"
            objects: {created: *created}
          measuredWhen: "value >= 0"
          penalty: 2
  - id: your-turn
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: backend}}}
      - only: {workload: statefulset}
        apply: setup/cache-statefulset.yaml
      - only: {workload: daemonset}
        apply: setup/cache-daemonset.yaml
      - wait:
          until:
            cel: "pods.filter(p, p.status.phase == 'Running').size() >= 3"
            objects: {pods: pods -n backend}
          atMost: 6m
      - wait: 2s
      - stop: controllerManager
      # A new generation, so that the status shows when the controller has looked at the student's pod.
      - kubectl: patch ${workload} cache -n backend -p '{"spec":{"revisionHistoryLimit":5}}'
      - only: {workload: statefulset}
        kubectl: delete pod cache-${lost} -n backend
      - only: {workload: daemonset}
        kubectl: delete pods -n backend --field-selector spec.nodeName=worker${lost}
    checks:
      - id: others
        points: 0
        unchanged: {of: [pods -n backend .metadata.uid, "${workload}/cache -n backend .spec.updateStrategy"]}
      - id: complete
        points: 1
        after: [others]
        runs: {of: "${workload}/cache -n backend", image: "redis:7.2", pods: 3}
      - id: no-surplus
        points: 0
        after: [complete]
        requests: {by: "${workload}-controller", verb: delete, resource: pods, namespace: backend, code: 200, is: 0}
      - id: accepted
        points: 9
        after: [no-surplus]
        requests: {by: "${workload}-controller", verb: create, resource: pods, namespace: backend, code: 201, is: 0}
        says: [{en: The controller has created a pod itself., ko: 컨트롤러가 Pod를 먼저 만들었습니다.}]
