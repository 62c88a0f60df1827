# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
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
  preset: basic
  images:
    cafe/menu: {pull: {fails: notFound}}
    cafe/menu:1.0: {logs: [showing the menu]}
    cafe/menu:2.0: {logs: [showing the summer menu]}
variants:
  winter: {choice: [board, kiosk, tablet]}
tasks:
  - id: create
    title: {en: Ask for three pods, ko: Pod 세 개 요청하기}
    hints:
      - en: "`kubectl get deployments` shows how many pods are ready. After a typing error, run `kubectl delete deployment NAME`, and create it again."
        ko: "`kubectl get deployments`에 준비된 Pod의 수가 나옵니다. 잘못 입력했다면 `kubectl delete deployment 이름`을 실행하고 다시 만드세요."
    checks:
      - id: three
        points: 1
        runs: {of: deployment/web, image: "nginx:1.27", pods: 3}
  - id: delete
    title: {en: Delete them all, ko: 모두 삭제해 보기}
    hints:
      - en: "Delete the pods, not the Deployment. If the Deployment is gone, create it again as in the first task."
        ko: "Deployment가 아니라 Pod를 삭제하세요. Deployment가 없어졌다면 첫 번째 과제처럼 다시 만드세요."
    checks:
      - id: deleted
        points: 1
        eventually: 10s
        changed: {of: pods -l app=web, how: deleted, through: api}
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
        points: 1
        has: {of: deployment/web, fields: {spec: {replicas: 4}}}
      - id: updated
        points: 2
        runs: {of: deployment/web, image: "nginx:1.28"}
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
    mayChange: ["deployment/${winter}"]
    checks:
      - id: winter
        title: {en: The winter pod is gone for good, ko: 겨울 메뉴 Pod가 완전히 없어졌다}
        points: 3
        gone: pods -l app=${winter}
        says: [{en: There is still a winter pod., ko: 겨울 메뉴 Pod가 아직 있습니다.}]
      - id: summer
        points: 2
        runs: {of: deployment/summer, image: "cafe/menu:2.0", pods: 2}
