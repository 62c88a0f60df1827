# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: find-it-by-name, number: "0.3"}
title: {en: Find it by name with a Service, ko: Service로 이름 붙여 찾기}
minutes: 10
picture: application
objectives:
  - en: You can give a group of pods one name with a Service, and see which pods are behind it.
    ko: Service로 여러 Pod에 이름 하나를 붙이고, 그 뒤에 어떤 Pod가 있는지 확인할 수 있습니다.
  - en: You can find and call a Service in another namespace.
    ko: 다른 네임스페이스의 Service를 찾아서 호출할 수 있습니다.
cluster:
  preset: standard
  nodes: {count: 1}
  images:
    cafe/menu:
      logs: [listening on port 8080]
      serves: [{port: 8080, paths: {/: {script: 'echo "Tea and coffee, served by $HOSTNAME"'}}}]
variants:
  soup: {choice: [pumpkin, lentil, onion, tomato]}
  port: {choice: [3000, 5000, 9000]}
setup:
  - kubectl: create deployment menu --image=cafe/menu:1.0 --replicas=2
  - kubectl: run client --image=curlimages/curl -- sleep infinity
  - kubectl: create namespace kitchen
  - kubectl: create deployment chef -n kitchen --image=busybox -- sh -c 'echo "The soup of the day is ${soup}" > /tmp/index.html; httpd -f -p 80 -h /tmp'
  - kubectl: expose deployment chef -n kitchen --name=soup --port=80
  - kubectl: rollout status deployment chef -n kitchen
tasks:
  - id: expose
    title: {en: Give the pods one name, ko: Pod들에 이름 하나 붙이기}
    hints:
      - en: "`kubectl get services` lists the Services. After a typing error, run `kubectl delete service NAME`, and create it again."
        ko: "`kubectl get services`에 Service 목록이 나옵니다. 잘못 입력했다면 `kubectl delete service 이름`을 실행하고 다시 만드세요."
    checks:
      - id: reached
        points: 2
        reach: {from: pod/client, to: "http://menu", body: {contains: Tea and coffee}}
  - id: follow
    title: {en: Add a pod, ko: Pod 늘리기}
    hints:
      - en: "As in lab 0.2: `kubectl scale deployment NAME --replicas=NUMBER`."
        ko: "실습 0.2에서처럼 `kubectl scale deployment 이름 --replicas=개수`를 쓰세요."
    checks:
      - id: three
        points: 1
        runs: {of: deployment/menu, pods: {atLeast: 3}}
  - id: namespaces
    title: {en: Call the kitchen, ko: 주방에 물어보기}
    hints:
      - en: "`kubectl get services -n kitchen` shows the name of the Service. Call it as you called menu, but add .kitchen to its name. Answer with one word."
        ko: "`kubectl get services -n kitchen`에 Service의 이름이 나옵니다. menu를 호출할 때와 같이 하되, 이름 뒤에 .kitchen을 붙이세요. 답은 영어 단어 하나입니다."
    checks:
      - id: soup
        title: {en: You know the soup of the day, ko: 오늘의 수프를 안다}
        points: 2
        answer:
          form:
            type: text
            pattern: '(?:the soup of the day is )?([a-z]+)(?: soup)?'
            expects:
              en: The answer is the soup's name, in one English word.
              ko: 답은 수프의 이름입니다. 영어 한 단어로 쓰세요.
          equals: "'${soup}'"
  - id: your-turn
    title: {en: "Your turn: take orders", ko: "직접 해 보기: 주문 받기"}
    setup:
      - kubectl: create namespace counter
      - kubectl: >-
          create deployment orders -n counter --image=busybox --replicas=2 --
          sh -c 'echo "listening on port ${port}"; echo "Your order, please" > /tmp/index.html; httpd -f -p ${port} -h /tmp'
      - wait: 3s
    hints:
      - afterFailed: service
        en: "The Service must be in the same namespace as the pods, and select their label. `kubectl expose deployment` with `-n counter` takes care of both."
        ko: "Service는 Pod와 같은 네임스페이스에 있고, Pod의 레이블을 선택해야 합니다. `kubectl expose deployment`에 `-n counter`를 붙이면 둘 다 해결됩니다."
      - afterFailed: reached
        en: "`kubectl logs deployment/orders -n counter` shows the target port. To correct a Service, delete it with `kubectl delete service orders -n counter`, and create it again."
        ko: "`kubectl logs deployment/orders -n counter`에 대상 포트가 나옵니다. Service를 고치려면 `kubectl delete service orders -n counter`로 삭제하고 다시 만드세요."
    explanation:
      en: "Your Service forwards port 80 to port ${port} of the pods. The client needs to know neither that port nor their addresses."
      ko: "이 Service는 80번 포트를 Pod의 ${port}번 포트로 전달합니다. 클라이언트는 그 포트도, Pod의 주소도 알 필요가 없습니다."
    checks:
      - id: service
        points: 2
        pods: {of: service/orders -n counter, are: Ready, count: {atLeast: 2}}
      - id: reached
        points: 3
        after: [service]
        reach: {from: pod/client, to: "http://orders.counter", body: {contains: Your order}}
