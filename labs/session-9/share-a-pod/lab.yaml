# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: share-a-pod, number: "9.2"}
title: {en: Share a pod, ko: Pod 함께 쓰기}
minutes: 25
objectives:
  - en: You can prepare a pod with an init container, and add a sidecar that runs beside its program.
    ko: init 컨테이너로 Pod를 준비하고, 프로그램 옆에서 실행되는 사이드카를 추가할 수 있습니다.
  - en: You can share files between containers in an emptyDir volume, and say how long they last.
    ko: emptyDir 볼륨으로 컨테이너끼리 파일을 공유하고, 그 파일이 언제까지 남는지 설명할 수 있습니다.
cluster:
  preset: basic
  nodes: {count: 1}
  images:
    cafe/render:
      entrypoint: [/bin/render]
      files:
        /bin/render: |
          #!/bin/sh
          sleep 8
          mkdir -p /out
          echo "Today: lemonade" > /out/index.html
          echo "wrote /out/index.html"
    cafe/payroll:
      entrypoint: [/bin/payroll]
      files:
        /bin/payroll: |
          #!/bin/sh
          mkdir -p /logs
          echo "paid 3 baristas" >> /logs/payroll.log
          sleep 5
    cafe/shipper:
      entrypoint: [/bin/ship]
      files:
        /bin/ship: |
          #!/bin/sh
          trap 'exit 0' TERM
          until cat /logs/*.log > /dev/null 2>&1; do sleep 2; done
          tail -f /logs/*.log &
          wait
    cafe/prices:
      entrypoint: [/bin/prices]
      files:
        /bin/prices: |
          #!/bin/sh
          mkdir -p /out
          echo "espresso 3" > /out/prices.txt
          echo "wrote /out/prices.txt"
    cafe/till:
      entrypoint: [/bin/till]
      files:
        /bin/till: |
          #!/bin/sh
          trap 'exit 0' TERM
          echo "reading /srv/$BRANCH/prices.txt"
          echo "logging to /var/log/$BRANCH/sales.log"
          if [ ! -f /srv/$BRANCH/prices.txt ]; then echo "fatal: no price list"; exit 1; fi
          mkdir -p /var/log/$BRANCH
          echo "sold: $(cat /srv/$BRANCH/prices.txt)" >> /var/log/$BRANCH/sales.log
          sleep infinity &
          wait
variants:
  branch: {choice: [harbor, park, station]}
tasks:
  - id: init
    title: {en: Prepare the pod, ko: Pod 준비하기}
    hints:
      - en: "Both containers must mount the volume pages. To correct the pod, run `kubectl delete pod menu`, and apply the file again."
        ko: "두 컨테이너 모두 pages 볼륨을 마운트해야 합니다. Pod를 고치려면 `kubectl delete pod menu`를 실행하고 파일을 다시 적용하세요."
    checks:
      - id: served
        title: {en: The pod menu serves the page of its init container, ko: Pod menu가 init 컨테이너가 만든 페이지를 제공한다}
        points: 2
        all:
          - runs: {of: pod/menu, image: nginx, fields: {spec: {initContainers: [{image: {$contains: cafe/render}}]}}}
          - exec: {in: pod/menu, command: "curl -sS http://localhost", output: {contains: lemonade}}
  - id: scratch
    title: {en: Restart the container, ko: 컨테이너 재시작해 보기}
    hints:
      - afterFailed: restarted
        en: "Run `nginx -s stop` with `kubectl exec`. If you delete the pod instead, the new one has no restart."
        ko: "`kubectl exec`로 `nginx -s stop`을 실행하세요. Pod를 삭제하면 새 Pod가 생길 뿐, 재시작은 일어나지 않습니다."
      - afterFailed: runs
        en: "Count the lines of the timeline that start the container render."
        ko: "타임라인에서 render 컨테이너를 시작하는 줄을 세어 보세요."
    checks:
      - id: restarted
        title: {en: The container of menu has restarted in its pod, ko: menu의 컨테이너가 같은 Pod 안에서 재시작되었다}
        points: 1
        runs: {of: pod/menu, fields: {status: {containerStatuses: [{restartCount: {$atLeast: 1}}]}}}
      - id: runs
        title: {en: You counted the runs of the init container, ko: init 컨테이너가 실행된 횟수를 셌다}
        points: 2
        after: [restarted]
        answer: {form: {type: number}, equals: "1", penalty: 1}
  - id: sidecar
    title: {en: Add a helper that knows when to stop, ko: 멈출 때를 아는 보조 컨테이너}
    hints:
      - afterFailed: done
        en: "The shipper needs both changes: it moves to initContainers, and gets restartPolicy: Always. Without the policy, the pod stays in Init:0/1. Run `kubectl delete job payroll` before you apply the file."
        ko: "shipper에는 두 가지 변경이 모두 필요합니다. initContainers로 옮기고 restartPolicy: Always를 주세요. 이 정책이 없으면 Pod가 Init:0/1에 머뭅니다. 파일을 적용하기 전에 `kubectl delete job payroll`을 실행하세요."
      - afterFailed: shipped
        en: "Keep the container shipper, and mount the volume logs at /logs in both containers."
        ko: "shipper 컨테이너를 없애지 말고, 두 컨테이너 모두 logs 볼륨을 /logs에 마운트하세요."
    checks:
      - id: done
        title: {en: The Job payroll has succeeded, ko: Job payroll이 성공했다}
        points: 2
        pods: {of: job/payroll, are: Succeeded, image: cafe/payroll}
      - id: shipped
        title: {en: The container shipper has printed the payroll's log, ko: shipper 컨테이너가 급여 로그를 출력했다}
        points: 2
        after: [done]
        logs: {of: job/payroll -c shipper, output: {contains: paid 3 baristas}}
  - id: your-turn
    title: {en: "Your turn: equip the till", ko: "직접 해 보기: 계산대 갖추기"}
    setup:
      - kubectl: create deployment till --image=cafe/till --replicas=0
      - kubectl: set env deployment till BRANCH=${branch}
      - kubectl: scale deployment till --replicas=1
      - wait: 3s
    hints:
      - afterFailed: opens
        en: "`kubectl logs deployment/till` names two directories. Mount one emptyDir volume at /out in the init container, and at the directory of the price list in the till."
        ko: "`kubectl logs deployment/till`에 디렉터리 두 개가 나옵니다. emptyDir 볼륨 하나를 init 컨테이너에서는 /out에, till에서는 가격표의 디렉터리에 마운트하세요."
      - afterFailed: shipped
        en: "Mount a second volume at the directory of sales.log in the till, and at /logs in the shipper. A mountPath names the directory, not the file."
        ko: "두 번째 볼륨을 till에서는 sales.log의 디렉터리에, shipper에서는 /logs에 마운트하세요. mountPath에는 파일이 아니라 디렉터리를 씁니다."
    explanation:
      en: "The till uses /srv/${branch} and /var/log/${branch}, and its helpers use /out and /logs. The volumes connect them, so no image had to change."
      ko: "till이 쓰는 경로는 /srv/${branch}, /var/log/${branch}이고 보조 컨테이너가 쓰는 경로는 /out, /logs입니다. 볼륨이 둘을 이어 주므로 이미지는 하나도 바꾸지 않았습니다."
    checks:
      - id: opens
        title: {en: The till runs with the price list of an init container, ko: till이 init 컨테이너가 만든 가격표로 실행된다}
        points: 4
        all:
          - runs:
              of: deployment/till
              image: cafe/till
              container: {command: null}
              fields: {spec: {initContainers: [{image: {$contains: cafe/prices}}]}}
          - exec: {in: deployment/till -c till, command: "cat /srv/$BRANCH/prices.txt", output: {contains: espresso}}
      - id: shipped
        title: {en: The container shipper prints the sales, ko: shipper 컨테이너가 판매 기록을 출력한다}
        points: 4
        after: [opens]
        all:
          - runs: {of: deployment/till, image: cafe/shipper}
          - logs: {of: deployment/till -c shipper, output: {contains: "sold: espresso"}}
