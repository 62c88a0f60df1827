# yaml-language-server: $schema=../../../../schemas/lab.schema.json
#
# A healthy cluster, whose components the files in causes/ break, in this `order`:
#   10  kubelets     20  the scheduler and the controller manager     40  the API server
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: drills}
title: {en: The cluster after maintenance, ko: 점검을 마친 클러스터}
minutes: 15
objectives:
  - en: You can find out why a component of Kubernetes does not start or cannot connect, even without a working API server.
    ko: API 서버가 동작하지 않을 때에도 쿠버네티스 컴포넌트가 시작하지 못하거나 접속하지 못하는 이유를 찾을 수 있습니다.
cluster:
  preset: basic
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
  controlPlane: {}
submission:
  continues: [any]
hidesFaults: true
setup:
  - create:
      manifest:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: canary, labels: {app: canary}}
          spec:
            replicas: 2
            strategy: {type: Recreate}
            selector: &selector {matchLabels: {app: canary}}
            template:
              metadata: {labels: {app: canary}}
              spec:
                terminationGracePeriodSeconds: 1
                affinity:
                  podAntiAffinity:
                    requiredDuringSchedulingIgnoredDuringExecution: [{labelSelector: *selector, topologyKey: kubernetes.io/hostname}]
                containers: [{name: nginx, image: nginx}]
  - kubectl: rollout status deployment/canary --timeout=60s
tasks:
  - id: repair
    title: {en: Make the cluster run pods again, ko: 클러스터가 다시 Pod를 실행하게 하기}
    setup:
      - wait: 15s
    checks:
      - id: canary
        title: {en: Each worker has a ready pod of canary, ko: 워커마다 준비된 canary Pod가 있다}
        points: 5
        of: deployment/canary
        all:
          - has: deployment/canary   # Fails while the API server is down.
          - pods: {are: Ready, count: {atLeast: 2}}
          - pods: {are: Ready, on: worker1, count: {atLeast: 1}}
          - pods: {are: Ready, on: worker2, count: {atLeast: 1}}
        hint:
          en: How far does a pod get? The controller manager creates it, the scheduler assigns it to a node, and that node's kubelet starts it. All three need the API server.
          ko: Pod가 어느 단계까지 가나요? 컨트롤러 매니저가 Pod를 만들고, 스케줄러가 노드를 배정하고, 그 노드의 kubelet이 실행합니다. 셋 모두 API 서버가 있어야 동작합니다.
      - id: unchanged
        title: {en: The Deployment canary is unchanged, ko: Deployment canary를 바꾸지 않았다}
        points: 1
        after: [canary]
        unchanged: {of: [deployment/canary .spec.replicas .spec.template.spec]}
        hint:
          en: The Deployment only tests the cluster. Undo your change, and repair the cluster instead.
          ko: 이 Deployment는 클러스터를 시험하는 용도입니다. 변경을 되돌리고 클러스터를 고치세요.
      - id: lasts
        title: {en: The cluster replaces deleted pods, ko: 삭제된 Pod를 클러스터가 다시 만든다}
        points: 4
        after: [unchanged]
        when: [replacePods]
        runs: deployment/canary
        hint:
          en: If you do a component's work by hand, the next pod fails in the same way. Repair the component itself.
          ko: 컴포넌트가 할 일을 손으로 대신하면 다음 Pod도 똑같이 실패합니다. 컴포넌트 자체를 고치세요.
