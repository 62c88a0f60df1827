# yaml-language-server: $schema=../schemas/course.schema.json
apiVersion: labkit.dev/v1
kind: Course
id: how-kubernetes-works-inside
title: {en: How Kubernetes works inside, ko: 쿠버네티스 내부 들여다보기}
solutions: always
sessions:
  - id: session-0
    title: {en: From Docker to Kubernetes, ko: Docker에서 쿠버네티스로}
    labs:
      - session-0/run-a-pod
      - session-0/keep-it-running
      - session-0/find-it-by-name
      - session-0/write-it-down
      - session-0/keep-the-data
      - session-0/read-a-failure
  - id: session-1
    title: {en: Cluster architecture tour, ko: 클러스터 아키텍처 한눈에 보기}
    labs:
      - session-1/the-first-pod
      - session-1/follow-one-pod
      - session-1/two-files-same-flags
      - session-1/remove-one-organ
      - session-1/fact-check-the-textbook
      - session-1/ask-the-cloud
      - session-1/three-interfaces
  - id: session-2
    title: {en: etcd, ko: etcd 분산 저장소}
    labs:
      - session-2/key-value-by-hand
      - session-2/inside-the-store
      - session-2/raft-in-slow-motion
      - session-2/kill-the-leader
      - session-2/lost-quorum
      - session-2/time-machine
      - session-2/restore-a-snapshot
      - session-2/leases-and-locks
      - session-2/replace-a-member
  - id: session-3
    title: {en: API server, ko: API 서버와 선언형 모델}
    labs:
      - session-3/rest-by-curl
      - session-3/apply-twice
      - session-3/who-are-you
      - session-3/webhook-outage
      - session-3/lost-update
      - session-3/two-servers-die
      - session-3/single-sign-on
  - id: session-4
    title: {en: Controllers, ko: 컨트롤러와 조정 루프}
    labs:
      - session-4/thirteen-arrows
      - session-4/level-not-edge
      - session-4/quarantine
      - session-4/rollout-and-undo
      - session-4/finalizers
      - session-4/your-own-controller
      - session-4/black-friday
      - session-4/scale-on-metrics
  - id: session-5
    title: {en: "Scheduler, kubelet and nodes", ko: "스케줄러, kubelet, 노드"}
    labs:
      - session-5/filter-score-bind
      - session-5/pending-detective
      - session-5/be-the-scheduler
      - session-5/preemption
      - session-5/crash-loop
      - session-5/the-pod-that-returns
      - session-5/a-node-dies
      - session-5/service-plumbing
      - session-5/spread-the-replicas
      - session-5/open-the-door
  - id: session-6
    title: {en: High availability and operations, ko: 고가용성과 운영}
    labs:
      - session-6/break-a-certificate
      - session-6/boot-the-textbook
      - session-6/leader-election
      - session-6/follow-the-audit-trail
      - session-6/drain-with-a-budget
      - session-6/black-box-outage
      - session-6/secrets-at-rest
  - id: session-7
    title: {en: Exam, ko: 시험}
    labs:
      - session-7/final-exam
  - id: session-8
    title: {en: Write your own control plane, ko: 컨트롤 플레인 직접 만들기}
    labs:
      - session-8/write-a-controller
      - session-8/clean-up-outside
      - session-8/write-a-webhook
      - session-8/pack-the-nodes
      - session-8/elect-a-leader
  - id: session-9
    title: {en: Applications, ko: 애플리케이션}
    labs:
      - session-9/run-to-completion
      - session-9/share-a-pod
      - session-9/ready-or-not
      - session-9/blue-green-and-canary
      - session-9/least-privilege
      - session-9/extend-the-api
      - session-9/ship-your-own-program
  - id: session-10
    title: {en: Administration, ko: 클러스터 관리}
    labs:
      - session-10/base-and-overlays
      - session-10/charts-and-operators
      - session-10/open-a-gateway
      - session-10/upgrade-and-join
      - session-10/classes-and-claims
