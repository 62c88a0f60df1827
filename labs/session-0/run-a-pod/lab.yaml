# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: run-a-pod, number: "0.1"}
title: {en: Run a pod, ko: Pod 실행하기}
minutes: 10
objectives:
  - en: You can run, inspect and delete a container with kubectl.
    ko: kubectl로 컨테이너를 실행하고, 살펴보고, 삭제할 수 있습니다.
  - en: You can say what a cluster, a node and a pod are.
    ko: 클러스터, 노드, Pod가 무엇인지 말할 수 있습니다.
cluster:
  preset: basic
  images:
    cafe/till: {pull: {fails: notFound}}
    cafe/till:1.0: {logs: [the till is open, "warning: this version adds up wrongly, please run the image cafe/till:2.0"]}
    cafe/till:2.0: {logs: [the till is open]}
variants:
  faulty: {choice: [till-1, till-2, till-3]}
tasks:
  - id: run
    title: {en: Start a web server, ko: 웹 서버 시작하기}
    hints:
      - en: "`kubectl get pods` shows the name and the status of each pod. After a typing error, delete the pod with `kubectl delete pod NAME`, and run it again."
        ko: "`kubectl get pods`에 Pod의 이름과 상태가 나옵니다. 잘못 입력했다면 `kubectl delete pod 이름`으로 Pod를 삭제하고 다시 실행하세요."
    checks:
      - id: running
        points: 1
        runs: {of: pod/web, image: nginx}
  - id: look
    title: {en: Look inside, ko: 안을 들여다보기}
    hints:
      - afterFailed: address
        en: "The address is in the column IP of `kubectl get pods -o wide`."
        ko: "주소는 `kubectl get pods -o wide`의 IP 열에 있습니다."
    checks:
      - id: address
        title: {en: You found the pod's IP address, ko: Pod의 IP 주소를 찾았다}
        points: 2
        answer:
          form: {type: text, shape: ip}
          equals: {cel: "web == null ? 'no pod' : web.status.podIP", objects: {web: pod/web}}
          measuredWhen: "web != null"
        says:
          - when: web == null
            en: There is no pod named web, so it has no address. Run it again.
            ko: 이름이 web인 Pod가 없어서 주소도 없습니다. 다시 실행하세요.
  - id: delete
    title: {en: Delete the pod, ko: Pod 삭제하기}
    hints:
      - en: "Name the kind of thing, and then the thing itself: `kubectl delete pod web`."
        ko: "종류를 먼저 쓰고 그다음에 이름을 씁니다: `kubectl delete pod web`"
    checks:
      - id: gone
        points: 1
        after: [run/running]
        gone: pod/web
  - id: your-turn
    title: {en: "Your turn: replace the faulty till", ko: "직접 해 보기: 고장 난 계산대 교체하기"}
    setup:
      - kubectl: run ${faulty} --image=cafe/till:1.0 --labels=app=till
      - {only: {faulty: [till-2, till-3]}, kubectl: "run till-1 --image=cafe/till:2.0 --labels=app=till"}
      - {only: {faulty: [till-1, till-3]}, kubectl: "run till-2 --image=cafe/till:2.0 --labels=app=till"}
      - {only: {faulty: [till-1, till-2]}, kubectl: "run till-3 --image=cafe/till:2.0 --labels=app=till"}
      - wait: 3s
    hints:
      - afterFailed: replaced
        en: "Read the log of each till, beginning with `kubectl logs till-1`. One has a warning that names an image. If you have already replaced that pod, check your spelling of the image, and replace it again."
        ko: "`kubectl logs till-1`부터 계산대마다 로그를 읽어 보세요. 하나에 이미지 이름이 적힌 경고가 있습니다. 그 Pod를 이미 교체했다면 이미지 이름의 철자를 확인하고 다시 교체하세요."
      - en: "Two pods cannot have the same name. First run `kubectl delete pod NAME`, and then `kubectl run NAME --image=IMAGE`."
        ko: "이름이 같은 Pod는 둘일 수 없습니다. `kubectl delete pod 이름`을 먼저 실행한 다음 `kubectl run 이름 --image=이미지`를 실행하세요."
    explanation:
      en: "${faulty} ran an old image. You replaced it without logging in to its node, and without having to know which node that was."
      ko: "옛 이미지를 실행하던 Pod는 ${faulty}입니다. 노드에 로그인하지 않고도, 어느 노드인지 몰라도 교체할 수 있었습니다."
    mayChange: ["pod/${faulty}"]
    checks:
      - id: replaced
        title: {en: All three tills run the good image, ko: 계산대 세 개가 모두 정상 이미지를 실행한다}
        points: 6
        runs: {of: "pod/${faulty}", image: "cafe/till:2.0"}
