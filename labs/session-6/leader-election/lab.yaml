# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: leader-election, number: "6.3"}
title: {en: Leader election race, ko: 컨트롤러 리더 선출}
minutes: 22
objectives:
  - en: You can say how long a cluster has no active controllers after their leader fails, and why.
    ko: 리더에 장애가 나면 클러스터에서 컨트롤러가 얼마나 오래 멈추는지, 왜 그런지 말할 수 있습니다.
  - en: You can explain how two controller managers can be leaders at the same time, and why this does no harm.
    ko: 컨트롤러 매니저 둘이 어떻게 동시에 리더로 일할 수 있는지, 그래도 왜 문제가 없는지 설명할 수 있습니다.
cluster: {preset: basic, controllerManager: {replicas: 3}}
variants:
  cause: {choice: [duration, renewer, freeze]}
  lease: {choice: [kube-controller-manager, kube-scheduler]}
submission:
  continues: ["17764240641791472314", "9594073285004946748"]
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
      - untilPassed: taken-over
        en: "Run `labkit fault pause controllerManager/leader`, and then `labkit clock +20s`."
        ko: "labkit fault pause controllerManager/leader 다음에 labkit clock +20s를 실행하세요."
      - afterFailed: waited
        en: "Create web within ten seconds of the pause. To try again, delete web, heal the fault, and advance the clock by 15 seconds. Then freeze the current leader, and create web at once."
        ko: "web은 리더를 일시 정지한 뒤 10초 안에 만들어야 합니다. 다시 하려면 web을 지우고, 예전 리더를 재개하고, 시계를 15초 보내세요. 그런 다음 지금의 리더를 일시 정지하고 바로 web을 만드세요."
      - afterFailed: seconds
        en: "Subtract the time at which the Deployment was created from the time at which the ReplicaSet was created."
        ko: "ReplicaSet이 만들어진 시각에서 Deployment가 만들어진 시각을 빼세요."
      - afterFailed: surplus
        en: "The old leader gives up ten seconds after it resumes, so unfreeze it and scale on the same command line. If you were too late, freeze the current leader, advance the clock by 20 seconds, and scale to a higher number as you unfreeze it."
        ko: "예전 리더는 재개되고 10초가 지나면 물러나므로, 재개하는 명령과 같은 줄에서 레플리카를 늘리세요. 늦었다면 지금의 리더를 일시 정지하고 시계를 20초 보낸 다음, 재개하면서 더 큰 수로 늘리세요."
      - untilPassed: surplus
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
        title: {en: Another controller manager took the Lease while the leader was frozen, ko: 리더가 일시 정지된 동안 다른 컨트롤러 매니저가 Lease를 가져갔다}
        points: 2
        sometime: task
        while: {fault: pause, on: controllerManager}
        has: {of: lease/kube-controller-manager -n kube-system, fields: {spec: {leaseTransitions: {$atLeast: 1}}}}
      - id: created
        points: 0
        changed: {of: deployment/web, how: created, while: {fault: pause, on: controllerManager}}
      - id: waited
        title: {en: A Deployment had to wait for the new leader, ko: Deployment 하나가 새 리더를 기다려야 했다}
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
        title: {en: You measured how long it waited, ko: 얼마나 기다렸는지 쟀다}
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
        title: {en: Two leaders created more pods than needed, ko: 두 리더가 Pod를 필요한 것보다 많이 만들었다}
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
        title: {en: The old leader has stopped leading, ko: 예전 리더가 물러났다}
        points: 2
        after: [surplus]
        event: {reason: LeaderElection, messageContains: stopped leading}
      - id: refused
        title: {en: You found the status code that the slower leader received, ko: 둘 중 늦은 쪽이 받은 상태 코드를 찾았다}
        points: 2
        after: [surplus]
        answer: {form: {type: number}, equals: "409", penalty: 1, freeTries: 2}
  - id: your-turn
    title: {en: "Your turn: nobody takes over", ko: "직접 해 보기: 아무도 넘겨받지 않는다"}
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: orders}}}
      - wait: 5s
      - only: {cause: duration}
        patch: {kind: Lease, namespace: kube-system, name: "${lease}", patch: {spec: {holderIdentity: migration-host, leaseDurationSeconds: 15000000}}}
      - only: {cause: renewer}
        apply:
          manifest:
            apiVersion: v1
            kind: Pod
            metadata: {name: migration, namespace: kube-system}
            spec:
              nodeName: worker1
              terminationGracePeriodSeconds: 1
              containers:
                - name: lock
                  image: bitnami/kubectl
                  command:
                    - sh
                    - -c
                    - |
                      while true; do
                        now=$(date -u +%Y-%m-%dT%H:%M:%S.000000Z)
                        kubectl patch lease ${lease} -p '{"spec": {"holderIdentity": "migration", "renewTime": "'$now'"}}'
                        sleep 10
                      done
      - only: {cause: freeze}
        apply:
          manifest:
            - apiVersion: admissionregistration.k8s.io/v1
              kind: ValidatingAdmissionPolicy
              metadata: {name: migration}
              spec:
                matchConstraints:
                  resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [UPDATE], resources: ["*"], scope: Namespaced}]
                  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}
                validations: [{expression: "false", message: no changes in kube-system during the migration}]
            - apiVersion: admissionregistration.k8s.io/v1
              kind: ValidatingAdmissionPolicyBinding
              metadata: {name: migration}
              spec: {policyName: migration, validationActions: [Deny]}
      - wait: 25s
      - kubectl: create deployment orders -n orders --image=nginx --replicas=2
    hints:
      - afterFailed: leaders
        en: "Which component should act next, and does it have a leader? A leader that lasts only a few seconds can start the pods, but the next Deployment is stuck again."
        ko: "다음에 일할 컴포넌트는 무엇이고, 그 컴포넌트에 리더가 있나요? 몇 초만 유지되는 리더도 Pod는 띄울 수 있지만, 다음 Deployment는 다시 멈춥니다."
      - en: "Read the Leases in kube-system twice, ten seconds apart. Who holds them, and for how long? Does renewTime change? If a Lease has expired, try to annotate it yourself."
        ko: "kube-system의 Lease를 10초 간격으로 두 번 읽어 보세요. 누가 얼마 동안 가지고 있나요? renewTime은 바뀌나요? 이미 만료된 Lease라면 직접 어노테이션을 달아 보세요."
      - en: "If a pod renews the Lease, delete the pod. If an admission policy rejects updates, delete its binding. If the holder is gone and the Lease lasts for months, shorten leaseDurationSeconds. Then run `labkit clock +1m`."
        ko: "Pod가 Lease를 갱신하고 있다면 그 Pod를, 어드미션 정책이 업데이트를 거부한다면 그 바인딩을 지우세요. 보유자는 없는데 Lease가 몇 달짜리라면 leaseDurationSeconds를 줄이세요. 그런 다음 `labkit clock +1m`을 실행하세요."
    explanation:
      en: "While the Lease names a holder, a candidate takes over only if the Lease has not changed for the duration written in it, and only if the API server accepts its update. Nothing verifies that the holder does any work. All replicas depend on this one object, so more replicas would not have helped."
      ko: "Lease에 보유자가 있으면, 후보는 Lease가 거기 적힌 기간 동안 바뀌지 않았고, API 서버가 자신의 업데이트를 받아 줄 때만 리더가 됩니다. 보유자가 실제로 일하는지는 아무도 확인하지 않습니다. 모든 레플리카가 이 오브젝트 하나에 의존하므로 레플리카가 더 많아도 소용없습니다."
    checks:
      - id: leaders
        title: {en: The control plane keeps its leaders, ko: 컨트롤 플레인의 리더가 유지된다}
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
