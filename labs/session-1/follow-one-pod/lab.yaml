# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: follow-one-pod, number: "1.2"}
title: {en: "From kubectl to container: follow one pod", ko: Pod 하나를 끝까지 추적하기}
minutes: 25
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
tasks:
  - id: follow
    checks:
      - id: pod-runs
        points: 2
        pods: {of: pod/web, are: Running}
      - id: flow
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
        points: 5
        after: [flow]
        answer:
          form: {type: list, of: component, options: [kubectl, kubelet, scheduler], length: 3}
          equals: "['kubectl', 'scheduler', 'kubelet']"
          penalty: 3
      - id: bound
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
    checks:
      - id: ticket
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
        points: 4
        pods: {of: pod/cart, image: "shop/cart:1.${good}"}
      - id: serves
        points: 3
        after: [restored]
        reach: {from: pod/cart, to: "http://127.0.0.1:8080"}
