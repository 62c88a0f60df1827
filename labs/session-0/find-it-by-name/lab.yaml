# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: find-it-by-name, number: "0.3"}
title: {en: Find it by name with a Service, ko: Service로 이름 붙여 찾기}
minutes: 10
picture: application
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
    checks:
      - id: reached
        points: 2
        reach: {from: pod/client, to: "http://menu", body: {contains: Tea and coffee}}
  - id: follow
    checks:
      - id: three
        points: 1
        runs: {of: deployment/menu, pods: {atLeast: 3}}
  - id: namespaces
    checks:
      - id: soup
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
    deletes: [service/orders -n counter]
    setup:
      - kubectl: create namespace counter
      - kubectl: >-
          create deployment orders -n counter --image=busybox --replicas=2 --
          sh -c 'echo "listening on port ${port}"; echo "Your order, please" > /tmp/index.html; httpd -f -p ${port} -h /tmp'
      - wait: 3s
    checks:
      - id: service
        points: 2
        pods: {of: service/orders -n counter, are: Ready, count: {atLeast: 2}}
      - id: reached
        points: 3
        after: [service]
        reach: {from: pod/client, to: "http://orders.counter", body: {contains: Your order}}
