# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: leader-election, number: "6.3"}
title: {en: Leader election race, ko: 컨트롤러 리더 선출}
minutes: 22
cluster: {preset: basic, controllerManager: {replicas: 3}}
variants:
  cause: {choice: [duration, renewer, freeze]}
  lease: {choice: [kube-controller-manager, kube-scheduler]}
setup:
  - wait:
      until:
        cel: "lease != null"
        objects: {lease: {kind: Lease, namespace: kube-system, name: kube-controller-manager}}
      atMost: 30s
  # The new leader starts its controllers.
  - wait: 3s
tasks:
  - id: race
    showsSetup: true
    checks:
      - id: taken-over
        points: 2
        sometime: task
        while: {fault: pause, on: controllerManager}
        has: {of: lease/kube-controller-manager -n kube-system, fields: {spec: {leaseTransitions: {$atLeast: 1}}}}
      - id: created
        points: 0
        changed: {of: deployment/web, how: created, while: {fault: pause, on: controllerManager}}
      - id: waited
        points: 2
        after: [taken-over, created]
        all:
          - pods: {of: deployment/web, image: nginx, count: {atLeast: 1}}
          - cel:
              cel: >-
                sets.filter(s, s.metadata.name.startsWith('web-'))
                .all(s, timestamp(s.metadata.creationTimestamp) - timestamp(web.metadata.creationTimestamp) >= duration('4s'))
              objects: &web {web: deployment/web, sets: replicasets}
            says: [{en: Deployment web got its ReplicaSet almost at once., ko: Deployment web을 만들자마자 ReplicaSet이 생겼습니다.}]
      - id: seconds
        points: 2
        after: [waited]
        live: true
        answer:
          form: {type: number, unit: seconds}
          equals:
            cel: >-
              sets.filter(s, s.metadata.name.startsWith('web-'))
              .map(s, (timestamp(s.metadata.creationTimestamp) - timestamp(web.metadata.creationTimestamp)).getSeconds()).min()
            objects: *web
          measuredWhen: "true"
          tolerance: 1
          penalty: 1
          freeTries: 2
      - id: surplus
        points: 3
        after: [taken-over]
        sometime: task
        cel:
          # A pod was deleted, although nobody had just scaled down.
          cel: >-
            deleted.exists(d, scaled.filter(s, s.message.contains('Scaled down'))
            .all(s, timestamp(d.lastTimestamp) - timestamp(s.lastTimestamp) > duration('1s')))
          objects:
            deleted: events --field-selector reason=SuccessfulDelete
            scaled: events --field-selector reason=ScalingReplicaSet
        says: [{en: web has never had more pods than it asked for., ko: web의 Pod가 요청한 수보다 많았던 적이 없습니다.}]
      - id: settled
        points: 2
        after: [surplus]
        runs: deployment/web
      - id: gave-up
        points: 2
        after: [surplus]
        event: {reason: LeaderElection, messageContains: stopped leading}
      - id: refused
        points: 2
        after: [surplus]
        answer: {form: {type: number}, equals: "409", penalty: 1, freeTries: 2}
  - id: your-turn
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: orders}}}
      - wait: 5s
      - only: {cause: duration}
        patch: {kind: Lease, namespace: kube-system, name: "${lease}", patch: {spec: {holderIdentity: migration-host, leaseDurationSeconds: 15000000}}}
      - only: {cause: renewer}
        apply: setup/migration-renewer.yaml
      - only: {cause: freeze}
        apply: setup/migration-freeze.yaml
      - wait: 25s
      - kubectl: create deployment orders -n orders --image=nginx --replicas=2
    checks:
      - id: leaders
        points: 6
        all:
          - up: kubelet
          - pods: {of: pods -n orders, are: Scheduled, count: {atLeast: 1}}
          - when: [{wait: 30s}, {kubectl: create deployment labkit-trial --image=nginx}]
            runs: deployment/labkit-trial
      - id: running
        points: 3
        after: [leaders]
        pods: {of: deployment/orders -n orders, are: Ready, count: {atLeast: 1}}
