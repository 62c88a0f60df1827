# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: crash-loop, number: "5.5"}
title: {en: CrashLoopBackOff without a crash, ko: 오류 없는 CrashLoopBackOff}
minutes: 10
objectives:
  - en: You can say when the kubelet restarts a container, and how long it waits before doing so.
    ko: kubelet이 컨테이너를 언제 다시 시작하는지, 그 전에 얼마나 기다리는지 말할 수 있습니다.
  - en: You can choose a restart policy for a program that runs to completion.
    ko: 끝나는 것이 정상인 프로그램에 알맞은 재시작 정책을 고를 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 1}
submission: {allow: [create, delete, patch, scale, fault, heal, stop, start, wait, fastForward, answer]}
tasks:
  - id: coffee
    title: {en: Send the newsletter and have a coffee, ko: 뉴스레터를 보내고 커피 마시기}
    hints:
      - afterFailed: restarted
        en: "The pod must be named newsletter and have the default restart policy. If it has a different policy, delete it first: `kubectl delete pod newsletter`. Create it as the instructions show, and then run `labkit clock +30m`."
        ko: "Pod의 이름은 newsletter이고 재시작 정책은 기본값이어야 합니다. 다른 정책으로 만들었다면 먼저 지우세요: `kubectl delete pod newsletter`. 본문대로 만든 다음 labkit clock +30m을 실행하세요."
      - afterFailed: exit-code
        en: "`kubectl get pod newsletter -o jsonpath='{.status.containerStatuses[0].lastState.terminated}'` shows how the program last exited."
        ko: "kubectl get pod newsletter -o jsonpath='{.status.containerStatuses[0].lastState.terminated}'를 실행하면 프로그램이 지난번에 어떻게 끝났는지 나옵니다."
      - afterFailed: sent
        en: "The program sends the newsletter whenever it starts. Each line with StartContainer is one start. The RESTARTS column does not count the first one. Only the first 30 minutes count."
        ko: "프로그램은 시작할 때마다 뉴스레터를 보냅니다. StartContainer가 있는 줄 하나가 시작 한 번입니다. RESTARTS 열에는 첫 번째 시작이 빠져 있습니다. 처음 30분 안에 있는 줄만 세세요."
      - afterFailed: longest-pause
        en: "Subtract the times of the last two lines with StartContainer."
        ko: "StartContainer가 있는 마지막 두 줄의 시각을 빼 보세요."
    checks:
      - id: restarted
        title: {en: The newsletter pod was restarted repeatedly, ko: Pod newsletter가 거듭 다시 시작되었다}
        points: 2
        cel:
          # The events outlive the pod.
          cel: "events.exists(e, e.involvedObject.name == 'newsletter' && e.reason == 'Started' && e.count >= 8)"
          objects: {events: {kind: Event}}
      - id: exit-code
        title: {en: You know the program's exit code, ko: 프로그램의 종료 코드를 안다}
        points: 2
        answer: {id: exit-code, equals: "0"}
      - id: sent
        title: {en: You counted the newsletters sent in the first half hour, ko: 30분 동안 뉴스레터가 몇 번 나갔는지 셌다}
        points: 3
        # The twelfth newsletter is sent 12 seconds after the half hour is over.
        answer: {id: sent, oneOf: "[11, 12]"}
      - id: longest-pause
        title: {en: You found the longest pause, ko: 가장 긴 대기 시간을 찾았다}
        points: 3
        answer: {id: longest-pause, equals: "300", tolerance: 2}
  - id: once
    title: {en: Send it once, ko: 한 번만 보내기}
    hints:
      - afterFailed: completed
        en: "The restart policy of a pod cannot be changed. Delete the pod, and recreate it with a different policy."
        ko: "Pod의 재시작 정책은 바꿀 수 없습니다. Pod를 지우고 다른 정책으로 다시 만드세요."
      - afterFailed: completed
        en: "kubectl run newsletter --image=busybox --restart=OnFailure -- echo 'sent to 5,000 customers'"
        ko: "kubectl run newsletter --image=busybox --restart=OnFailure -- echo 'sent to 5,000 customers'"
    checks:
      - id: completed
        title: {en: "The newsletter was sent once, and no pod is resending it", ko: "뉴스레터가 한 번만 나갔고, 다시 보내는 Pod가 없다"}
        points: 5
        eventually: 30s
        cel:
          cel: "pods.size() > 0 && pods.all(p, p.status.phase == 'Succeeded' && p.status.containerStatuses[0].restartCount == 0)"
          objects: {pods: {kind: Pod}}
