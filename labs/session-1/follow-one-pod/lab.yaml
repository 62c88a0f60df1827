# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: follow-one-pod, number: "1.2"}
title: {en: "From kubectl to container: follow one pod", ko: Pod 하나를 끝까지 추적하기}
minutes: 25
objectives:
  - en: You can name the components that write a pod's record, in order, and say what each one adds.
    ko: Pod의 기록을 누가, 어떤 순서로 쓰고 각자 무엇을 보태는지 말할 수 있습니다.
  - en: You can read an object's history in etcd and relate it to the object's resourceVersion.
    ko: etcd에서 오브젝트의 이력을 읽고 resourceVersion과 연결할 수 있습니다.
cluster:
  preset: basic
  # Compaction would discard the history that this lab needs.
  apiServer: {flags: {etcd-compaction-interval: "0"}}
  images:
    shop/cart: {serves: [{port: 8080, paths: {/: {body: ok}}}]}
    shop/cart:1.40: {pull: {fails: notFound}}
    shop/cart:1.41: {pull: {fails: notFound}}
variants:
  history: {choice: [upgraded, repairFailed]}
  good: {integer: [21, 39]}
  firstTicket: {integer: [1000, 2999]}
  upgradeTicket: {integer: [3000, 4999]}
  badTicket: {integer: [5000, 6999]}
  repairTicket: {integer: [7000, 8999]}
submission:
  continues: ["14244617659487011623", "7197169622660277357", "3378712372067164021"]
tasks:
  - id: follow
    title: {en: Create a pod and follow it, ko: Pod를 만들고 따라가기}
    hints:
      - afterFailed: pod-runs
        en: "The pod must be named web and be in the default namespace. `kubectl run --help` shows how to create a pod."
        ko: "Pod의 이름은 web, 네임스페이스는 default여야 합니다. Pod를 만드는 방법은 `kubectl run --help`에 나옵니다."
      - afterFailed: order
        en: "Which program created the pod? Which one assigned it to a node? Which one can know that its container is running?"
        ko: "누가 Pod를 만들었나요? 누가 노드를 정했나요? 컨테이너가 실행 중인지는 누가 알 수 있나요?"
      - afterFailed: bound
        en: Read the history starting at --rev=1, and stop at the first value that has a spec.nodeName. You want the ModRevision of that write.
        ko: --rev=1부터 이력을 따라가다가 spec.nodeName이 처음 나오는 값에서 멈추세요. 그 쓰기의 ModRevision이 답입니다.
      - afterFailed: running
        en: Look for the first value whose phase is Running. The answer is the ModRevision that is printed before it.
        ko: phase가 Running인 첫 번째 값을 찾으세요. 그 앞에 나온 ModRevision이 답입니다.
      - afterFailed: puts
        en: Count the revisions of this key, from the first one up to the one in which the phase is Running.
        ko: 이 키 하나의 리비전을, 처음부터 phase가 Running인 것까지 세어 보세요.
    checks:
      - id: pod-runs
        points: 2
        pods: {of: pod/web, are: Running}
      - id: flow
        title: {en: Three programs wrote to the pod, ko: 세 프로그램이 Pod를 기록했다}
        points: 3
        after: [pod-runs]
        trace:
          order:
            - {from: scheduler/0, kind: POST, text: /namespaces/default/pods/web/binding}
            - {kind: PATCH, text: /namespaces/default/pods/web/status (kubelet)}
        says:
          - en: The scheduler did not choose the node of web. Delete the pod, and create it again without a node.
            ko: web의 노드를 스케줄러가 정하지 않았습니다. Pod를 지우고, 노드를 지정하지 말고 다시 만드세요.
      - id: order
        title: {en: You know the order of the first writes, ko: 처음 쓴 순서를 안다}
        points: 5
        after: [flow]
        answer:
          form: {type: list, of: component, options: [kubectl, kubelet, scheduler], length: 3}
          equals: "['kubectl', 'scheduler', 'kubelet']"
          penalty: 3
      - id: bound
        title: {en: You found the revision at which the pod got its node, ko: 노드가 정해진 리비전을 찾았다}
        points: 5
        after: [flow]
        live: true
        answer:
          form: {type: number}
          equals:
            cel: "pod.filter(write, has(write.value.spec.nodeName))[0].revision"
            history: {pod: /registry/pods/default/web}
          measuredWhen: "true"
          penalty: 3
          freeTries: 2
      - id: running
        title: {en: You found the revision at which the pod became Running, ko: Running이 된 리비전을 찾았다}
        points: 5
        after: [flow]
        live: true
        answer:
          form: {type: number}
          equals:
            cel: "pod.filter(write, write.value.status.phase == 'Running')[0].revision"
            history: {pod: /registry/pods/default/web}
          measuredWhen: "true"
          penalty: 3
          freeTries: 2
      - id: puts
        title: {en: You counted the writes until the pod was Running, ko: Running이 될 때까지의 쓰기 횟수를 셌다}
        points: 5
        after: [flow]
        live: true
        answer:
          form: {type: number}
          equals:
            cel: "pod.filter(write, write.value.status.phase == 'Running')[0].version"
            history: {pod: /registry/pods/default/web}
          measuredWhen: "true"
          penalty: 2
  - id: your-turn
    title: {en: "Your turn: find the change that broke a pod", ko: "직접 해 보기: Pod를 고장 낸 변경 찾기"}
    setup:
      - kubectl: delete pod cart --ignore-not-found
      - only: {history: upgraded}
        kubectl: run cart --image=shop/cart:1.20 --annotations=ticket=T-${firstTicket}
      - only: {history: repairFailed}
        kubectl: run cart --image=shop/cart:1.${good} --annotations=ticket=T-${firstTicket}
      - wait: 15s
      - only: {history: upgraded}
        patch:
          kind: Pod
          name: cart
          type: strategic
          patch: {metadata: {annotations: {ticket: "T-${upgradeTicket}"}}, spec: {containers: [{name: cart, image: "shop/cart:1.${good}"}]}}
      - wait: 15s
      - patch:
          kind: Pod
          name: cart
          type: strategic
          patch: {metadata: {annotations: {ticket: "T-${badTicket}"}}, spec: {containers: [{name: cart, image: "shop/cart:1.40"}]}}
      - wait: 15s
      - only: {history: repairFailed}
        patch:
          kind: Pod
          name: cart
          type: strategic
          patch: {metadata: {annotations: {ticket: "T-${repairTicket}"}}, spec: {containers: [{name: cart, image: "shop/cart:1.41"}]}}
      - wait: 15s
      - patch: {kind: Pod, name: cart, patch: {metadata: {annotations: {ticket: T-9120}, labels: {team: checkout}}}}
    hints:
      - afterFailed: ticket
        en: "kubectl shows only the latest version of the pod, and the latest change may be harmless. Where did you see the earlier versions of web?"
        ko: "kubectl은 Pod의 최신 버전만 보여 주는데, 마지막 변경이 원인이라는 법은 없습니다. web의 예전 버전은 어디에서 봤나요?"
      - en: "In the pod's history, follow `ticket`, `image`, and `ready`. The image appears twice: as requested in the spec, and as the kubelet reports it in the status."
        ko: "Pod의 이력에서 `ticket`, `image`, `ready`를 따라가 보세요. 이미지는 두 번 나옵니다. spec의 것은 요청한 값이고, status의 것은 kubelet이 보고한 값입니다."
      - en: >-
          Run `etcdctl watch /registry/pods/default/cart --rev=1 | grep -oE '^PUT|"(ticket|image|ready)":[^,}]*'`, and find the first
          image that never reached the status. Go back to the one before it with `kubectl set image pod/cart cart=IMAGE`.
        ko: >-
          `etcdctl watch /registry/pods/default/cart --rev=1 | grep -oE '^PUT|"(ticket|image|ready)":[^,}]*'`를 실행해서 status에 끝내 나타나지
          않은 첫 이미지를 찾으세요. `kubectl set image pod/cart cart=이미지`로 그 직전 이미지로 되돌립니다.
    explanation:
      en: "T-${badTicket} set an image that does not exist. The API server accepted it, because it only stores the spec. The failure appeared in a later write, when the kubelet reported the status."
      ko: "T-${badTicket}에서 존재하지 않는 이미지를 지정했습니다. API 서버는 spec을 저장할 뿐이므로 이 변경을 받아들였습니다. 실패는 그 뒤에 kubelet이 status를 쓸 때에야 드러났습니다."
    checks:
      - id: ticket
        title: {en: You found the change that broke the pod, ko: Pod를 고장 낸 변경을 찾았다}
        points: 8
        answer:
          form:
            type: text
            pattern: '(?:t[- ]?)?([0-9]{4})'
            expects:
              en: The answer is a ticket, such as T-0123.
              ko: 답은 T-0123 같은 티켓 번호입니다.
          equals: "'T-${badTicket}'"
          penalty: 4
          freeTries: 1
      - id: restored
        title: {en: The pod has the image that last worked, ko: Pod의 이미지가 마지막으로 정상 동작한 이미지다}
        points: 4
        pods: {of: pod/cart, image: "shop/cart:1.${good}"}
      - id: serves
        points: 3
        after: [restored]
        reach: {from: pod/cart, to: "http://127.0.0.1:8080"}
