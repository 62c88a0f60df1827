# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: spread-the-replicas, number: "5.9"}
title: {en: Spread the replicas, ko: 레플리카 분산하기}
minutes: 20
cluster:
  preset: basic
  nodes: {count: 4}
variants:
  cause: {choice: [surge, empty-zone, wide-selector]}
  ledgerNode: {choice: [worker1, worker2, worker3]}
setup:
  - &zone-a {kubectl: label node worker1 worker2 topology.kubernetes.io/zone=a --overwrite}
  - &zone-b {kubectl: label node worker3 topology.kubernetes.io/zone=b --overwrite}
  - &zone-c {kubectl: label node worker4 topology.kubernetes.io/zone=c --overwrite}
  - kubectl: label node worker2 worker3 worker4 disk=ssd
  - kubectl: cordon worker2 worker3 worker4
  - kubectl: create deployment cache --image=redis --replicas=3
  - kubectl: create deployment shop --image=nginx:1.27 --replicas=6
  - kubectl: rollout status deployment/cache
  - kubectl: rollout status deployment/shop
  - kubectl: uncordon worker2 worker3 worker4
tasks:
  - id: apart
    checks:
      - id: apart
        points: 5
        of: deployment/cache
        all:
          - pods: {are: Ready, on: "worker2,worker3,worker4", count: 3}
          # If one of the rules were missing, a fourth pod would find a node.
          - when: [{kubectl: scale deployment cache --replicas=4}, {wait: 5s}]
            pods: {are: Scheduled, count: 3}
  - id: zones
    checks:
      - id: even
        points: 6
        of: deployment/shop
        all:
          - runs:
              fields:
                spec:
                  topologySpreadConstraints:
                    - topologyKey: topology.kubernetes.io/zone
                      maxSkew: 1
                      whenUnsatisfiable: DoNotSchedule
                      labelSelector: {$oneOf: [{matchLabels: {app: shop}}, {matchExpressions: [{values: [shop]}]}]}
          - pods: {on: "worker1,worker2", count: {atLeast: 2}}
          - pods: {on: worker3, count: {atLeast: 2}}
          - pods: {on: worker4, count: {atLeast: 2}}
  - id: your-turn
    setup:
      - *zone-a
      - *zone-b
      - *zone-c
      - kubectl: "patch node worker1 worker2 worker3 worker4 -p '{\"spec\": {\"taints\": null, \"unschedulable\": false}}'"
      - kubectl: taint node worker4 maintenance:NoSchedule
      - apply: {file: pay.yaml}
      - wait: 8s
      # The annotation would show the manifest without the mistake.
      - kubectl: annotate deployment checkout -n pay kubectl.kubernetes.io/last-applied-configuration-
      - only: {cause: surge}
        patch:
          kind: Deployment
          namespace: pay
          name: checkout
          patch:
            spec:
              strategy: null
              template:
                spec:
                  containers: &release [{name: checkout, image: "nginx:1.28"}]
      - only: {cause: empty-zone}
        patch:
          kind: Deployment
          namespace: pay
          name: checkout
          patch:
            spec:
              template:
                spec:
                  containers: *release
                  topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, nodeTaintsPolicy: null}]
      - only: {cause: wide-selector}
        patch:
          kind: Deployment
          namespace: pay
          name: checkout
          patch:
            spec:
              template:
                spec:
                  containers: *release
                  affinity:
                    podAntiAffinity:
                      requiredDuringSchedulingIgnoredDuringExecution:
                        - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {team: pay}}}
      - wait: 15s
    mayChange: [deployments -A]
    checks:
      - id: anti-affinity
        points: 0
        trial:
          does: {en: "We put a pod of the old release on worker3, and replaced the others.", ko: worker3에 이전 릴리스의 Pod를 두고 나머지 Pod를 교체했습니다.}
          steps:
            - wait: 20s
            - apply: {file: old-release.yaml}
            - replacePods: &checkout deployment/checkout -n pay
          checks:
            - pods: {of: *checkout, on: "worker1,worker2,worker3", count: {atMost: 2}}
      - id: spread
        points: 0
        has:
          of: *checkout
          fields:
            spec:
              template:
                spec:
                  topologySpreadConstraints:
                    - topologyKey: topology.kubernetes.io/zone
                      maxSkew: 1
                      whenUnsatisfiable: DoNotSchedule
                      labelSelector: {$oneOf: [{matchLabels: {app: checkout}}, {matchExpressions: [{values: [checkout]}]}]}
      - id: always-apart
        points: 0
        throughout: task
        of: *checkout
        all:
          - pods: {on: worker1, count: {atMost: 1}}
          - pods: {on: worker2, count: {atMost: 1}}
          - pods: {on: worker3, count: {atMost: 1}}
      - id: released
        points: 2
        after: [anti-affinity, spread, always-apart]
        runs: {of: *checkout, pods: 3, image: "nginx:1.28", on: "worker1,worker2,worker3"}
      - id: rules
        points: 2
        after: [released]
        when: [{kubectl: -n pay scale deployment checkout --replicas=4}, {wait: 5s}]
        pods: {of: *checkout, are: Scheduled, count: 3}
      - id: repeatable
        points: 2
        after: [rules]
        when: [{kubectl: -n pay set env deployment/checkout NEXT_RELEASE=yes}]
        eventually: 10m
        runs: *checkout
      - id: untouched
        points: 2
        after: [repeatable]
        pods: {of: *checkout, on: worker4, count: 0}
