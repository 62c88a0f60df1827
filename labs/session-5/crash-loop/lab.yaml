# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: crash-loop, number: "5.5"}
title: {en: CrashLoopBackOff without a crash, ko: 오류 없는 CrashLoopBackOff}
minutes: 20
picture: application
objectives:
  - en: You can say when the kubelet restarts a container, and how long it waits before doing so.
    ko: kubelet이 컨테이너를 언제 다시 시작하는지, 그 전에 얼마나 기다리는지 말할 수 있습니다.
  - en: You can choose a restart policy for a program that runs to completion.
    ko: 끝나는 것이 정상인 프로그램에 알맞은 재시작 정책을 고를 수 있습니다.
cluster:
  preset: basic
  nodes: {count: 1}
  images:
    parcels/tracker:
      logs: ["loading the routes (about 200Mi, 20 seconds)"]
      needs: [{variables: [DB_HOST], error: "fatal: DB_HOST is not set"}]
      serves: [{port: 8080, opensAfter: 20s, paths: {/healthz: {body: tracking}}}]
      uses: {memory: 200Mi}
variants:
  cause: {choice: [memory, probe, variable]}
submission:
  continues: ["13137067232002112102", "792753526529649364"]
tasks:
  - id: coffee
    title: {en: Send the newsletter and have a coffee, ko: 뉴스레터를 보내고 커피 마시기}
    hints:
      - afterFailed: restarted
        en: "`kubectl run` creates a pod with the default restart policy. `labkit clock +30m` advances the clock by half an hour. If the exit code shows that the command itself has failed, delete the pod, and run it again."
        ko: "`kubectl run`은 재시작 정책이 기본값인 Pod를 만듭니다. `labkit clock +30m`은 시간을 30분 앞으로 돌립니다. 종료 코드를 보고 명령 자체가 실패했다면 Pod를 삭제하고 다시 실행하세요."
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
        title: {en: You left the newsletter pod alone for half an hour, ko: Pod newsletter를 30분 동안 그대로 두었다}
        points: 2
        sometime: task
        has:
          of: pod/newsletter
          fields:
            spec: {restartPolicy: Always}
            status: {containerStatuses: [{restartCount: {$atLeast: 10}, lastState: {terminated: {exitCode: 0}}}]}
      - id: exit-code
        title: {en: You know the program's exit code, ko: 프로그램의 종료 코드를 안다}
        points: 2
        after: [restarted]
        answer: {form: {type: number}, equals: "0", penalty: 1, freeTries: 1}
      - id: sent
        title: {en: You counted the newsletters sent in the first half hour, ko: 30분 동안 뉴스레터가 몇 번 나갔는지 셌다}
        points: 3
        after: [restarted]
        # The twelfth newsletter is sent 12 seconds after the half hour is over.
        answer: {form: {type: number}, oneOf: "[11, 12]", penalty: 2, freeTries: 2}
      - id: longest-pause
        title: {en: You found the longest pause, ko: 가장 긴 대기 시간을 찾았다}
        points: 3
        after: [restarted]
        answer: {form: {type: number, unit: seconds}, equals: "300", tolerance: 2, penalty: 2, freeTries: 2}
  - id: once
    title: {en: Send it once, ko: 한 번만 보내기}
    hints:
      - afterFailed: completed
        en: "The restart policy of a pod cannot be changed. Delete the pod, and recreate it with a different policy."
        ko: "Pod의 재시작 정책은 바꿀 수 없습니다. Pod를 지우고 다른 정책으로 다시 만드세요."
      - afterFailed: completed
        en: "`kubectl explain pod.spec.restartPolicy` lists the policies, and `kubectl run --help` shows how to choose one."
        ko: "정책의 종류는 `kubectl explain pod.spec.restartPolicy`에, 지정하는 방법은 `kubectl run --help`에 나옵니다."
    checks:
      - id: completed
        title: {en: "The newsletter was sent once, and no pod is resending it", ko: "뉴스레터가 한 번만 나갔고, 다시 보내는 Pod가 없다"}
        points: 5
        all:
          - has: {of: pod/newsletter, fields: {spec: {restartPolicy: Always}}, count: 0}
          - has: {of: cronjobs, fields: {spec: {suspend: false}}, count: 0}
          - pods: {of: pods, are: Succeeded, count: {atLeast: 1}}
          - pods: {of: pods, are: Pending, count: 0}
          - logs: {of: pods --field-selector status.phase!=Failed, output: {matches: "(?i)sent.*customers", excludes: "customers\nsent"}}
  - id: your-turn
    title: {en: "Your turn: same status, another cause", ko: "직접 해 보기: 같은 상태, 다른 원인"}
    setup:
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: parcels}}
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: tracker, namespace: parcels}
              spec:
                replicas: 0
                revisionHistoryLimit: 0
                strategy: {type: Recreate}
                selector: {matchLabels: {app: tracker}}
                template:
                  metadata: {labels: {app: tracker}}
                  spec:
                    containers:
                      - name: tracker
                        image: parcels/tracker
                        resources: {limits: {memory: 256Mi}}
                        livenessProbe: {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 30, periodSeconds: 5}
      - only: {cause: [memory, probe]}
        patch:
          kind: Deployment
          namespace: parcels
          name: tracker
          patch: {spec: {template: {spec: {containers: [{name: tracker, env: [{name: DB_HOST, value: db.parcels}]}]}}}}
      - only: {cause: variable}
        patch:
          kind: Deployment
          namespace: parcels
          name: tracker
          patch: {spec: {template: {spec: {containers: [{name: tracker, env: [{name: DATABASE_HOST, value: db.parcels}]}]}}}}
      - only: {cause: memory}
        patch:
          kind: Deployment
          namespace: parcels
          name: tracker
          patch: {spec: {template: {spec: {containers: [{name: tracker, resources: {limits: {memory: 128Mi}}}]}}}}
      - only: {cause: probe}
        patch:
          kind: Deployment
          namespace: parcels
          name: tracker
          patch: {spec: {template: {spec: {containers: [{name: tracker, livenessProbe: {initialDelaySeconds: 0}}]}}}}
      - scale: {kind: Deployment, namespace: parcels, name: tracker, replicas: 1}
      - wait: 40s
    hints:
      - en: "Does the program exit on its own, or does something stop it?"
        ko: "프로그램이 스스로 종료하나요, 아니면 무언가가 종료시키나요?"
      - en: "There are three places to look: Last State and Events in `kubectl describe pods -n parcels --show-events`, and the log of the last run (`kubectl logs --previous`)."
        ko: "볼 곳은 세 군데입니다. `kubectl describe pods -n parcels --show-events`의 Last State와 Events, 그리고 지난 실행의 로그(`kubectl logs --previous`)입니다."
      - en: "The program needs the variable DB_HOST, 200Mi of memory, and 20 seconds before it can answer a probe. Use `kubectl edit deployment tracker -n parcels` to give it the one that is missing, and then advance the clock."
        ko: "이 프로그램에는 환경 변수 DB_HOST, 메모리 200Mi, 그리고 프로브에 응답하기까지 20초가 필요합니다. `kubectl edit deployment tracker -n parcels`로 모자란 것을 채우고 시간을 앞으로 돌리세요."
    explanation:
      en: "CrashLoopBackOff looks the same whatever ended the container. A program that gives up says why in its log, the kernel's kill appears as OOMKilled in the last state, and the kubelet reports a failed liveness probe in an event."
      ko: "컨테이너가 왜 끝났든 CrashLoopBackOff는 똑같아 보입니다. 프로그램이 스스로 끝났다면 로그에, 커널이 죽였다면 Last State의 OOMKilled에, liveness 프로브가 실패했다면 kubelet의 이벤트에 이유가 남습니다."
    checks:
      - id: answers
        title: {en: tracker runs the same program and answers requests, ko: tracker가 같은 프로그램으로 요청에 응답한다}
        points: 0
        of: deployment/tracker -n parcels
        all:
          - runs: {image: parcels/tracker, container: {command: null, args: null}}
          - exec: {in: deployment/tracker -n parcels, command: "wget -qO- http://localhost:8080/healthz"}
      - id: guarded
        title: {en: It is restarted only if it hangs or leaks memory, ko: 멈추거나 메모리가 샐 때만 재시작된다}
        points: 10
        after: [answers]
        of: deployment/tracker -n parcels
        all:
          - {when: [replacePods, leak], pods: {are: Restarted}}
          - {when: [replacePods, hang], eventually: 11m, pods: {are: Restarted}}
          # A start that hangs.
          - when:
              - kubectl: >-
                  -n parcels patch deployment tracker --type=json
                  -p '[{"op": "add", "path": "/spec/template/spec/containers/0/command", "value": ["sleep", "infinity"]}]'
            eventually: 11m
            pods: {are: Restarted, container: {command: [sleep, infinity]}, count: {atLeast: 1}}
          - {when: [replacePods], always: 11m, pods: {are: Restarted, count: 0}}
