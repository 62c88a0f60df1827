# The practice exam of `labkit drill --exam`. The weights, the time and the pass mark are those of the CKA.
apiVersion: labkit.dev/v1
kind: DrillExam
drills: 10
minutes: 120
passPercent: 66
domains:
  - title: {en: Troubleshooting, ko: 문제 해결}
    weight: 30
    topics: [nodes, control-plane]
  - title: {en: Cluster architecture, ko: 클러스터 아키텍처}
    weight: 25
    topics: [security, etcd]
  - title: {en: Services and networking, ko: 서비스와 네트워킹}
    weight: 20
    topics: [network]
  - title: {en: Workloads and scheduling, ko: 워크로드와 스케줄링}
    weight: 15
    topics: [workloads, scheduling]
  - title: {en: Storage, ko: 스토리지}
    weight: 10
    topics: [storage]
