# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: level-not-edge, number: "4.2"}
title: {en: "Level, not edge", ko: 이벤트가 아니라 상태}
minutes: 20
objectives:
  - en: You can explain why a controller that missed events still does the right thing.
    ko: 이벤트를 놓친 컨트롤러가 왜 그래도 올바르게 동작하는지 설명할 수 있습니다.
  - en: You can tell from metadata.generation how often the spec of an object has changed.
    ko: metadata.generation을 보고 오브젝트의 spec이 몇 번 바뀌었는지 알 수 있습니다.
cluster:
  preset: basic
  nodes: {count: 3}
variants:
  scaled: {choice: [carts, prices, sessions]}
  replicas: {choice: [2, 3, 4]}
  changed: {choice: [carts, prices, sessions]}
  cause: {choice: [image, variable, restart]}
submission:
  continues: ["3841627973260424224", "10314101934582955"]
setup:
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec:
          replicas: 3
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              containers: [{name: web, image: "nginx:1.27"}]
  - wait:
      until:
        cel: "web != null && has(web.status.readyReplicas) && web.status.readyReplicas == 3"
        objects: {web: deployment/web}
      atMost: 60s
tasks:
  - id: catch-up
    title: {en: Make changes while the controllers are down, ko: 컨트롤러가 없는 동안 바꾸기}
    hints:
      - afterFailed: caught-up
        en: "Start the controller manager again, and advance the clock by 30 seconds."
        ko: "컨트롤러 매니저를 다시 시작하고 시계를 30초 앞으로 돌리세요."
      - untilPassed: one-reaction
        en: "Leave the controller manager stopped from the first change to the last. You can stop it again, and repeat the three changes."
        ko: "첫 번째 변경부터 마지막 변경까지 컨트롤러 매니저를 멈춰 두세요. 다시 멈추고 세 번의 변경을 되풀이해도 됩니다."
      - untilPassed: four-pods
        en: "Delete the pods before you start the controller manager. If it is already running, stop it again, and delete them then."
        ko: "컨트롤러 매니저를 시작하기 전에 Pod를 지우세요. 이미 시작했다면 다시 멈춘 뒤에 지우세요."
      - afterFailed: created
        en: "Run `kubectl get pods`, and count the pods that are younger than the one that you left on worker3. Answer with a number."
        ko: "kubectl get pods에서, 지우지 않고 남겨 둔 worker3의 Pod보다 나중에 생긴 Pod를 세어 보세요. 답은 숫자로 쓰세요."
      - afterFailed: resized
        en: A new object has generation 1. Each change to its spec adds one. Answer with a number.
        ko: 새 오브젝트의 generation은 1이고, spec이 바뀔 때마다 1씩 커집니다. 답은 숫자로 쓰세요.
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
        title: {en: "The controller manager missed all three changes, the last of them to 5", ko: "컨트롤러 매니저가 5개로 끝나는 세 번의 변경을 모두 놓쳤다"}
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
        title: {en: You left the pod on worker3 alone, ko: worker3의 Pod는 그대로 두었다}
        points: 0
        changed: {of: pods -l app=web, from: {spec: {nodeName: worker3}}, how: deleted, through: api, while: {down: controllerManager}, is: 0}
      - id: four-pods
        points: 3
        after: [removed, spared]
        sometime: task
        pods: {of: deployment/web, on: "worker1,worker2", count: 0}
      - id: created
        title: {en: You counted the new pods, ko: 새 Pod의 수를 맞혔다}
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
        title: {en: You counted the changes to the ReplicaSet, ko: ReplicaSet이 바뀐 횟수를 맞혔다}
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
    title: {en: "Your turn: take it back in time", ko: "직접 해 보기: 늦기 전에 되돌리기"}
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
    hints:
      - en: "You do not need to know what the script did, only what is different now. Which objects still describe the state before the script ran?"
        ko: "스크립트가 무엇을 했는지는 몰라도 됩니다. 지금 무엇이 다른지만 알면 됩니다. 스크립트가 실행되기 전의 상태가 아직 적혀 있는 오브젝트는 무엇일까요?"
      - en: "No controller has touched the ReplicaSets. Compare each Deployment with its ReplicaSet: the replicas, and the whole pod template, including its annotations. Only the label pod-template-hash may differ."
        ko: "ReplicaSet은 아직 그대로입니다. Deployment마다 레플리카 수와 Pod 템플릿 전체를 어노테이션까지 ReplicaSet과 비교하세요. 달라도 되는 것은 pod-template-hash 레이블뿐입니다."
      - en: "One Deployment needs `kubectl scale`. One needs its old template, which `kubectl rollout undo --to-revision=1` copies from the ReplicaSet. Then run `labkit fault start controllerManager` and `labkit clock +30s`."
        ko: "하나는 `kubectl scale`로 고칩니다. 하나는 예전 템플릿이 필요한데, `kubectl rollout undo --to-revision=1`이 ReplicaSet에서 복사해 줍니다. 그런 다음 `labkit fault start controllerManager`와 `labkit clock +30s`를 실행하세요."
    explanation:
      en: "The script had scaled all three Deployments to 9 and then to 1, and had changed the template of ${changed}. You only had to remove the differences that remained. For a level-triggered controller, a change that is taken back before it looks has never happened."
      ko: "스크립트는 세 Deployment의 레플리카를 9개로 늘렸다가 1개로 줄이고 ${changed}의 템플릿을 바꾸었습니다. 그래도 마지막에 남은 차이만 없애면 충분했습니다. 레벨 트리거 컨트롤러에게는, 보기 전에 되돌린 변경은 없었던 일과 같습니다."
    checks:
      - id: settled
        title: {en: "Each Deployment has as many pods as before, and no update is pending", ko: "Deployment마다 Pod의 수가 전과 같고, 밀린 업데이트가 없다"}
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
        title: {en: "The original pods have survived the controller manager's return", ko: "컨트롤러 매니저가 돌아온 뒤에도 원래의 Pod가 남아 있다"}
        points: 7
        after: [settled]
        unchanged:
          of: [pods -n caches]
          except: [pods -n caches .metadata.labels, pods -n caches .metadata.ownerReferences]
