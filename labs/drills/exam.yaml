# The practice exam of `labkit drill --exam`. The weights, the time and the pass mark are those of the CKA.
apiVersion: labkit.dev/v1
kind: DrillExam
drills: 16
minutes: 120
passPercent: 66
domains:
  - title: {en: Troubleshooting, ko: 문제 해결}
    weight: 30
    topics: [nodes, control-plane, security, etcd, network, workloads, scheduling, storage]
    questions:
      - q-node-health
      - q-pod-report
      - q-request-log
      - q-resource-use
      - q-restarting-pod
      - q-silent-service
      - q-waiting-pods
      - q-warnings
  - title: {en: Cluster architecture, ko: 클러스터 아키텍처}
    weight: 25
    questions:
      - q-certificate-dates
      - q-custom-kinds
      - q-etcd-snapshots
      - q-new-user
      - q-node-maintenance
      - q-shared-kubeconfig
      - q-team-access
      - q-workload-identity
  - title: {en: Services and networking, ko: 서비스와 네트워킹}
    weight: 20
    questions:
      - q-dns-names
      - q-host-and-paths
      - q-incoming-traffic
      - q-internal-service
      - q-member-names
      - q-outgoing-traffic
      - q-outside-access
      - q-request-path
  - title: {en: Workloads and scheduling, ko: 워크로드와 스케줄링}
    weight: 15
    questions:
      - q-app-settings
      - q-autoscaler
      - q-namespace-budget
      - q-nightly-job
      - q-node-agent
      - q-pod-priority
      - q-release-history
      - q-replica-placement
      - q-reserved-node
      - q-second-container
      - q-static-pods
  - title: {en: Storage, ko: 스토리지}
    weight: 10
    questions:
      - q-default-class
      - q-lost-claim
      - q-more-space
      - q-node-directory
      - q-retire-an-application
      - q-shared-files
      - q-volume-inventory
taughtIn:
  control-plane: remove-one-organ
  etcd: restore-a-snapshot
  network: service-plumbing
  nodes: a-node-dies
  scheduling: pending-detective
  security: who-are-you
  storage: keep-the-data
  workloads: read-a-failure
  q-app-settings: write-it-down
  q-autoscaler: scale-on-metrics
  q-certificate-dates: break-a-certificate
  q-custom-kinds: extend-the-api
  q-default-class: keep-the-data
  q-dns-names: find-it-by-name
  q-etcd-snapshots: restore-a-snapshot
  q-host-and-paths: open-the-door
  q-incoming-traffic: open-the-door
  q-internal-service: find-it-by-name
  q-lost-claim: keep-the-data
  q-member-names: find-it-by-name
  q-more-space: keep-the-data
  q-namespace-budget: least-privilege
  q-new-user: who-are-you
  q-nightly-job: run-to-completion
  q-node-agent: run-to-completion
  q-node-directory: keep-the-data
  q-node-health: a-node-dies
  q-node-maintenance: drain-with-a-budget
  q-outgoing-traffic: open-the-door
  q-outside-access: open-the-door
  q-pod-priority: preemption
  q-pod-report: write-it-down
  q-release-history: rollout-and-undo
  q-replica-placement: spread-the-replicas
  q-request-log: read-a-failure
  q-request-path: open-the-door
  q-reserved-node: filter-score-bind
  q-resource-use: scale-on-metrics
  q-restarting-pod: crash-loop
  q-retire-an-application: keep-the-data
  q-second-container: share-a-pod
  q-shared-files: keep-the-data
  q-shared-kubeconfig: who-are-you
  q-silent-service: service-plumbing
  q-static-pods: the-pod-that-returns
  q-team-access: who-are-you
  q-volume-inventory: keep-the-data
  q-waiting-pods: pending-detective
  q-warnings: read-a-failure
  q-workload-identity: who-are-you
