# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: keep-it-running, number: "0.2"}
title: {en: Keep it running with a Deployment, ko: Deployment로 계속 실행하기}
minutes: 10
picture: application
objectives:
  - en: You can create, scale and update a Deployment.
    ko: Deployment를 만들고, Pod 수를 바꾸고, 업데이트할 수 있습니다.
  - en: You can explain why a deleted pod is replaced, and what labels and ReplicaSets have to do with it.
    ko: 삭제한 Pod가 왜 다시 생기는지, 레이블과 ReplicaSet이 여기서 무슨 일을 하는지 설명할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2}
  images:
    cafe/menu: {pull: {fails: notFound}}
    cafe/menu:1.0: {logs: [showing the menu]}
    cafe/menu:2.0: {logs: [showing the summer menu]}
variants:
  winter: {choice: [board, kiosk, tablet]}
submission:
  allow: [create, apply, replace, delete, patch, scale, request, kubectl, exec, node, fault, heal, stop, start, wait, fastForward, answer]
tasks:
  - id: create
    title: {en: Ask for three pods, ko: Pod 세 개 요청하기}
    hints:
      - en: "`kubectl get deployments` shows how many pods are ready. After a typing error, run `kubectl delete deployment NAME`, and create it again."
        ko: "`kubectl get deployments`에 준비된 Pod의 수가 나옵니다. 잘못 입력했다면 `kubectl delete deployment 이름`을 실행하고 다시 만드세요."
    checks:
      - id: three
        title: {en: "The Deployment web runs three pods of nginx:1.27", ko: "Deployment web이 nginx:1.27 Pod 세 개를 실행한다"}
        points: 1
        eventually: 30s
        cel:
          cel: "web.spec.template.spec.containers[0].image.endsWith('nginx:1.27') && web.spec.replicas == 3 && web.status.readyReplicas == 3"
          objects: &web {web: {kind: Deployment, name: web}}
        says:
          - &no-web {when: web == null, en: There is no Deployment named web., ko: 이름이 web인 Deployment가 없습니다.}
          - when: "!web.spec.template.spec.containers[0].image.endsWith('nginx:1.27')"
            en: &image-en "The Deployment web asks for the image ${web.spec.template.spec.containers[0].image}."
            ko: &image-ko "Deployment web이 요청한 이미지는 ${web.spec.template.spec.containers[0].image}입니다."
          - en: "The number of replicas of web is ${web.spec.replicas}, and the number of ready pods is ${web.status.?readyReplicas.orValue(0)}."
            ko: "Deployment web이 요청한 Pod는 ${web.spec.replicas}개이고, 그중 ${web.status.?readyReplicas.orValue(0)}개가 준비되었습니다."
  - id: delete
    title: {en: Delete them all, ko: 모두 삭제해 보기}
    hints:
      - en: "Delete the pods, not the Deployment. If the Deployment is gone, create it again as in the first task."
        ko: "Deployment가 아니라 Pod를 삭제하세요. Deployment가 없어졌다면 첫 번째 과제처럼 다시 만드세요."
    checks:
      - id: deleted
        title: {en: You deleted pods of web, ko: web의 Pod를 삭제했다}
        points: 1
        eventually: 10s
        changed: {of: {kind: Pod, namespace: default}, how: deleted, through: api}
        says: [{en: You have not deleted a pod during this task., ko: 이 과제에서 아직 Pod를 삭제하지 않았습니다.}]
  - id: change
    title: {en: Change your mind, ko: 요청 바꾸기}
    hints:
      - untilPassed: four
        en: "If web does not ask for four pods yet, run `kubectl scale` with web as NAME, and 4 as NUMBER."
        ko: "web이 아직 Pod 네 개를 요청하지 않았다면 `kubectl scale`의 이름 자리에 web을, 개수 자리에 4를 쓰세요."
      - afterFailed: updated
        en: "The last part of `kubectl set image` is nginx=nginx:1.28: the container's name, and then its new image."
        ko: "`kubectl set image`의 마지막 부분은 nginx=nginx:1.28입니다. 앞은 컨테이너의 이름이고, 뒤는 새 이미지입니다."
    checks:
      - id: four
        title: {en: web asks for four pods of nginx, ko: web이 nginx Pod 네 개를 요청한다}
        points: 1
        cel: {cel: "web.spec.replicas == 4 && web.spec.template.spec.containers[0].image.contains('nginx')", objects: *web}
        says:
          - *no-web
          - {when: web.spec.replicas == 4, en: *image-en, ko: *image-ko}
          - en: "The number of replicas of web is ${web.spec.replicas}. `kubectl scale` changes it."
            ko: "Deployment web이 요청한 Pod는 ${web.spec.replicas}개입니다. `kubectl scale`로 바꾸세요."
      - id: updated
        title: {en: "All pods of web run nginx:1.28", ko: "web의 모든 Pod가 nginx:1.28을 실행한다"}
        points: 2
        eventually: 60s
        cel:
          cel: >-
            web.spec.template.spec.containers[0].image.endsWith('nginx:1.28') && web.status.observedGeneration == web.metadata.generation
            && web.status.updatedReplicas == web.status.replicas && web.status.readyReplicas == web.spec.replicas
          objects: *web
        says:
          - *no-web
          - when: "!web.spec.template.spec.containers[0].image.endsWith('nginx:1.28')"
            en: *image-en
            ko: *image-ko
          - en: Not all of the new pods are ready yet. The update takes a few seconds.
            ko: 새 Pod가 아직 모두 준비되지 않았습니다. 업데이트에는 몇 초가 걸립니다.
  - id: your-turn
    title: {en: "Your turn: end the winter", ko: "직접 해 보기: 겨울 메뉴 내리기"}
    setup:
      - apply:
          manifest:
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: "${winter}"}
            spec:
              selector: {matchLabels: {app: "${winter}"}}
              template:
                metadata: {labels: {app: "${winter}", season: winter}}
                spec: {containers: [{name: menu, image: "cafe/menu:1.0"}]}
      - {only: {winter: [kiosk, tablet]}, kubectl: "create deployment board --image=cafe/menu:1.0"}
      - {only: {winter: [board, tablet]}, kubectl: "create deployment kiosk --image=cafe/menu:1.0"}
      - {only: {winter: [board, kiosk]}, kubectl: "create deployment tablet --image=cafe/menu:1.0"}
      - wait: 3s
    hints:
      - afterFailed: winter
        en: "`kubectl get pods -l season=winter` finds the pod. Its name begins with the name of the Deployment that keeps asking for it."
        ko: "`kubectl get pods -l season=winter`로 Pod를 찾으세요. Pod의 이름은 그 Pod를 계속 요청하는 Deployment의 이름으로 시작합니다."
      - untilPassed: winter
        en: "Withdraw the request: `kubectl delete deployment NAME`."
        ko: "요청 자체를 없애세요: `kubectl delete deployment 이름`"
      - afterFailed: summer
        en: "Create summer as you created web, with another image and another number of replicas. To start over, delete the Deployment summer."
        ko: "web을 만들 때와 같은 명령에서 이름, 이미지, 레플리카 수만 바꾸세요. 처음부터 다시 하려면 Deployment summer를 삭제하세요."
    explanation:
      en: "The winter pod belonged to the Deployment ${winter}. As long as a Deployment asks for a pod, deleting the pod only gets you a new one."
      ko: "겨울 메뉴 Pod를 요청하던 Deployment는 ${winter}입니다. Deployment가 Pod를 요청하는 한, Pod를 삭제해도 새 Pod가 생길 뿐입니다."
    checks:
      - id: others
        title: {en: The two other screens keep their pods, ko: 나머지 두 화면에는 Pod가 계속 있다}
        points: 0
        cel:
          cel: "all.filter(d, d.metadata.name in ['board', 'kiosk', 'tablet'] && d.metadata.name != '${winter}' && d.spec.replicas > 0).size() == 2"
          objects: {all: {kind: Deployment, namespace: default}}
        says:
          - en: You removed a screen that did not show the winter menu. To try this task again, run labkit reset --task.
            ko: 겨울 메뉴가 아닌 화면을 없앴습니다. 이 과제를 다시 하려면 labkit reset --task를 실행하세요.
      - id: winter
        title: {en: The winter pod is gone for good, ko: 겨울 메뉴 Pod가 완전히 없어졌다}
        points: 3
        after: [others]
        eventually: 30s
        cel:
          cel: "(screen == null || screen.spec.replicas == 0) && pods.size() == 0"
          objects:
            screen: {kind: Deployment, name: "${winter}"}
            pods: {kind: Pod, namespace: default, labelSelector: "app=${winter}"}
        says:
          - when: "screen != null && screen.spec.replicas > 0"
            en: A Deployment still asks for the winter pod.
            ko: 겨울 메뉴 Pod를 요청하는 Deployment가 아직 있습니다.
          - {en: The winter pod still exists., ko: 겨울 메뉴 Pod가 아직 있습니다.}
      - id: summer
        title: {en: "The Deployment summer runs two pods of cafe/menu:2.0", ko: "Deployment summer가 cafe/menu:2.0 Pod 두 개를 실행한다"}
        points: 2
        eventually: 30s
        cel:
          cel: "summer.spec.template.spec.containers[0].image.endsWith('cafe/menu:2.0') && summer.spec.replicas == 2 && summer.status.readyReplicas == 2"
          objects: {summer: {kind: Deployment, name: summer}}
        says:
          - {when: summer == null, en: There is no Deployment named summer yet., ko: 이름이 summer인 Deployment가 아직 없습니다.}
          - when: "!summer.spec.template.spec.containers[0].image.endsWith('cafe/menu:2.0')"
            en: "The Deployment summer asks for the image ${summer.spec.template.spec.containers[0].image}."
            ko: "Deployment summer가 요청한 이미지는 ${summer.spec.template.spec.containers[0].image}입니다."
          - when: summer.spec.replicas != 2
            en: "The number of replicas of summer is ${summer.spec.replicas}, not 2."
            ko: "summer의 레플리카가 2개가 아니라 ${summer.spec.replicas}개입니다."
          - en: The pods of summer are not ready yet. They need a few seconds to start.
            ko: summer의 Pod가 아직 준비되지 않았습니다. 시작하는 데 몇 초가 걸립니다.
