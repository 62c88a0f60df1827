# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: level-not-edge, number: "4.2"}
title: {en: "Level, not edge", ko: 이벤트가 아니라 상태}
minutes: 20
cluster:
  preset: basic
  nodes: {count: 3}
variants:
  scaled: {choice: [carts, prices, sessions]}
  replicas: {choice: [2, 3, 4]}
  changed: {choice: [carts, prices, sessions]}
  cause: {choice: [image, variable, restart]}
setup:
  - apply: setup/web.yaml
  - wait:
      until:
        cel: "web != null && has(web.status.readyReplicas) && web.status.readyReplicas == 3"
        objects: {web: deployment/web}
      atMost: 60s
tasks:
  - id: catch-up
    checks:
      - id: three-changes
        points: 1
        changed: {of: deployment/web .spec.replicas, to: {spec: {replicas: 5}}, while: {down: controllerManager}}
      - id: caught-up
        points: 3
        after: [three-changes]
        # The status from before the changes also says Available, but it does not count.
        condition: {of: deployment/web, type: Available}
      # The next two titles must not give away the answers to the questions.
      - id: one-reaction
        points: 3
        after: [caught-up]
        sometime: task
        cel: "web != null && web.spec.replicas == 5 && web.metadata.generation - web.status.observedGeneration >= 3"
        objects: {web: deployment/web}
        says:
          - en: "The controller manager was running between your changes, or the last change was not to 5 replicas."
            ko: "변경하는 도중에 컨트롤러 매니저가 실행되었거나, 마지막으로 바꾼 값이 5가 아닙니다."
      - id: removed
        points: 0
        after: [caught-up]
        changed: {of: pods -l app=web, how: deleted, through: api, while: {down: controllerManager}}
      - id: spared
        points: 0
        changed: {of: pods -l app=web, from: {spec: {nodeName: worker3}}, how: deleted, through: api, while: {down: controllerManager}, is: 0}
      - id: four-pods
        points: 3
        after: [removed, spared]
        sometime: task
        pods: {of: deployment/web, on: "worker1,worker2", count: 0}
      - id: created
        points: 3
        after: [four-pods]
        answer:
          form: {type: number}
          # The second value is for a student who has repeated the experiment, or has changed more since.
          oneOf:
            cel: "[4, pods.filter(p, timestamp(p.metadata.creationTimestamp) + duration('1s') > timestamp(lease.spec.acquireTime)).size()]"
            objects:
              pods: pods -l app=web
              lease: lease/kube-controller-manager -n kube-system
          penalty: 2
          freeTries: 1
      - id: resized
        points: 2
        after: [one-reaction]
        answer:
          form: {type: number}
          oneOf:
            cel: "[1] + sets.map(s, s.metadata.generation - 1)"
            objects: {sets: replicasets -l app=web}
          penalty: 1
          freeTries: 1
  - id: your-turn
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: caches}}}
      - kubectl: create deployment carts -n caches --image=redis:7.2
      - kubectl: create deployment prices -n caches --image=redis:7.2
      - kubectl: create deployment sessions -n caches --image=redis:7.2
      - kubectl: scale deployment ${scaled} -n caches --replicas=${replicas}
      - wait:
          until:
            cel: "pods.filter(p, p.status.phase == 'Running').size() >= 2 + ${replicas}"
            objects: {pods: pods -n caches}
          atMost: 6m
      - wait: 2s
      - stop: controllerManager
      # Changes that cancel out, so that the generation does not show which Deployments need a repair.
      - kubectl: scale deployment --all -n caches --replicas=9
      - kubectl: scale deployment --all -n caches --replicas=1
      - only: {cause: image}
        kubectl: set image deployment ${changed} -n caches redis=redis:7.4
      - only: {cause: variable}
        kubectl: set env deployment ${changed} -n caches STAGE=test
      - only: {cause: restart}
        kubectl: rollout restart deployment ${changed} -n caches
    checks:
      - id: settled
        points: 3
        all:
          - up: controllerManager
          - runs: deployment/carts -n caches
          - runs: deployment/prices -n caches
          - runs: deployment/sessions -n caches
          - runs: {of: "deployment/${scaled} -n caches", pods: "${replicas}"}
          - has: {of: deployments -n caches, fields: {spec: {replicas: 1}}, count: {atLeast: 2}}
          - has: {of: pods -l pod-template-hash -n caches, fields: {metadata: {ownerReferences: {$not: null}}}}
      - id: kept
        points: 7
        after: [settled]
        unchanged:
          of: [pods -n caches]
          except: [pods -n caches .metadata.labels, pods -n caches .metadata.ownerReferences]
