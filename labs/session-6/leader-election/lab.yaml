# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: leader-election, number: "6.3"}
title: {en: Leader election race, ko: 컨트롤러 리더 선출}
minutes: 15
objectives:
  - en: You can say how long a cluster has no active controllers after their leader fails, and why.
    ko: 리더에 장애가 나면 클러스터에서 컨트롤러가 얼마나 오래 멈추는지, 왜 그런지 말할 수 있습니다.
  - en: You can explain how two controller managers can be leaders at the same time, and why this does no harm.
    ko: 컨트롤러 매니저 둘이 어떻게 동시에 리더로 일할 수 있는지, 그래도 왜 문제가 없는지 설명할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {replicas: 3}
  scheduler: {}
  nodes: {count: 2}
submission: {allow: [create, delete, patch, scale, fault, heal, stop, start, wait, fastForward, answer]}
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
    title: {en: Freeze and unfreeze the leader, ko: 리더를 일시 정지했다가 재개하기}
    hints:
      - afterFailed: taken-over
        en: "Run `labkit fault pause controllerManager/leader`, and then `labkit clock +20s`."
        ko: "labkit fault pause controllerManager/leader 다음에 labkit clock +20s를 실행하세요."
      - afterFailed: waited
        en: "The web Deployment must be created while there is no active leader, which means within ten seconds of the pause. Delete it, freeze the current leader, and immediately create it again."
        ko: "Deployment web은 리더가 없는 동안, 곧 리더를 일시 정지한 뒤 10초 안에 만들어야 합니다. Deployment를 지우고, 지금의 리더를 일시 정지한 다음 바로 다시 만드세요."
      - afterFailed: seconds
        en: "Subtract the time at which the Deployment was created from the time at which the ReplicaSet was created."
        ko: "ReplicaSet이 만들어진 시각에서 Deployment가 만들어진 시각을 빼세요."
      - afterFailed: surplus
        en: "The old leader gives up after ten seconds. Unfreeze it and scale on the same command line: `labkit fault heal && kubectl scale deployment web --replicas=4`. If you were too late, freeze the current leader, advance the clock by 20 seconds with `labkit clock`, and scale to a higher number as you unfreeze it."
        ko: "예전 리더는 10초가 지나면 물러납니다. 재개하는 명령과 같은 줄에서 scale하세요: `labkit fault heal && kubectl scale deployment web --replicas=4`. 늦었다면 지금의 리더를 일시 정지하고 labkit clock으로 20초를 보낸 다음, 재개하면서 더 큰 수로 scale하세요."
      - afterFailed: surplus
        en: "To try again, run `labkit fault pause controllerManager/leader`, then `labkit clock +20s`, and then `labkit fault heal && kubectl scale deployment web --replicas=7`."
        ko: "다시 하려면 차례로 실행하세요: `labkit fault pause controllerManager/leader`, `labkit clock +20s`, `labkit fault heal && kubectl scale deployment web --replicas=7`"
      - afterFailed: settled
        en: "The current leader deletes the surplus pods. Give it time: labkit clock +15s"
        ko: "지금의 리더가 남는 Pod를 지웁니다. 시간을 주세요: labkit clock +15s"
      - afterFailed: gave-up
        en: "Give the old leader time to notice: labkit clock +15s"
        ko: "예전 리더가 알아챌 시간을 주세요: labkit clock +15s"
      - afterFailed: refused
        en: "Run `labkit timeline | grep Conflict`. The status code is the number before that word."
        ko: "labkit timeline | grep Conflict에서 Conflict 앞의 숫자입니다."
    checks:
      - id: taken-over
        title: {en: Another controller manager has taken the Lease, ko: 다른 컨트롤러 매니저가 Lease를 가져갔다}
        points: 2
        cel:
          cel: "lease != null && lease.spec.leaseTransitions >= 1"
          objects: {lease: {kind: Lease, namespace: kube-system, name: kube-controller-manager}}
      - id: waited
        title: {en: A Deployment had to wait for the new leader, ko: Deployment 하나가 새 리더를 기다려야 했다}
        points: 2
        after: [taken-over]
        cel:
          cel: "web != null && sets.size() == 1 && timestamp(sets[0].metadata.creationTimestamp) - timestamp(web.metadata.creationTimestamp) >= duration('4s')"
          objects:
            web: {kind: Deployment, name: web}
            sets: {kind: ReplicaSet, labelSelector: app=web}
      - id: seconds
        title: {en: You measured how long it waited, ko: 얼마나 기다렸는지 쟀다}
        points: 2
        after: [waited]
        live: true
        answer:
          id: seconds
          tolerance: 1
          equals:
            cel: "(timestamp(sets[0].metadata.creationTimestamp) - timestamp(web.metadata.creationTimestamp)).getSeconds()"
            objects:
              web: {kind: Deployment, name: web}
              sets: {kind: ReplicaSet, labelSelector: app=web}
      - id: surplus
        title: {en: Two leaders created more pods than needed, ko: 두 리더가 Pod를 필요한 것보다 많이 만들었다}
        points: 3
        requests: {by: replicaset-controller, verb: delete, resource: pods, atLeast: 1}
      - id: settled
        title: {en: "The number of pods ends up matching the desired number", ko: 결국 Pod의 수가 맞다}
        points: 2
        after: [surplus]
        eventually: 60s
        cel:
          cel: "web != null && web.spec.replicas > 1 && has(web.status.readyReplicas) && web.status.readyReplicas == web.spec.replicas && pods.size() == web.spec.replicas"
          objects: {web: {kind: Deployment, name: web}, pods: {kind: Pod, labelSelector: app=web}}
      - id: gave-up
        title: {en: The old leader has stopped leading, ko: 예전 리더가 물러났다}
        points: 2
        after: [surplus]
        event: {reason: LeaderElection, messageContains: stopped leading}
      - id: refused
        title: {en: You found the status code that the slower leader received, ko: 둘 중 늦은 쪽이 받은 상태 코드를 찾았다}
        points: 2
        after: [surplus]
        answer: {id: refused, equals: "409"}
