# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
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
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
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
  allow: [create, apply, replace, delete, patch, scale, request, kubectl, exec, node, fault, heal, stop, start, wait, fastForward, answer]
  continues: ["13137067232002112102", "792753526529649364"]
tasks:
  - id: coffee
    title: {en: Send the newsletter and have a coffee, ko: 뉴스레터를 보내고 커피 마시기}
    hints:
      - afterFailed: restarted
        en: "`kubectl run` creates a pod with the default restart policy. `labkit clock +30m` advances the clock by half an hour."
        ko: "`kubectl run`은 재시작 정책이 기본값인 Pod를 만듭니다. `labkit clock +30m`은 시간을 30분 앞으로 돌립니다."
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
        cel:
          cel: >-
            pod != null && pod.status.?containerStatuses.orValue([]).exists(c, c.restartCount >= 10
            && c.?lastState.?terminated.?exitCode.orValue(-1) == 0)
          objects: {pod: {kind: Pod, name: newsletter}}
        says:
          - {when: pod == null, en: There is no pod newsletter., ko: Pod newsletter가 없습니다.}
          - when: "pod.spec.restartPolicy != 'Always'"
            en: "newsletter has the restart policy ${pod.spec.restartPolicy}, which is not the default. Delete the pod, and create it again."
            ko: "newsletter의 재시작 정책(${pod.spec.restartPolicy})이 기본값이 아닙니다. Pod를 지우고 다시 만드세요."
          - when: "pod.status.containerStatuses[0].lastState.terminated.exitCode != 0"
            en: The command of newsletter fails. Delete the pod, and create it again.
            ko: newsletter의 명령이 실패합니다. Pod를 지우고 다시 만드세요.
          - en: newsletter has not been running its command for half an hour yet.
            ko: newsletter가 명령을 실행한 지 아직 30분이 되지 않았습니다.
      - id: exit-code
        title: {en: You know the program's exit code, ko: 프로그램의 종료 코드를 안다}
        points: 2
        after: [restarted]
        answer: {id: exit-code, form: {type: number}, equals: "0", penalty: 1, freeTries: 1}
      - id: sent
        title: {en: You counted the newsletters sent in the first half hour, ko: 30분 동안 뉴스레터가 몇 번 나갔는지 셌다}
        points: 3
        after: [restarted]
        # The twelfth newsletter is sent 12 seconds after the half hour is over.
        answer: {id: sent, form: {type: number}, oneOf: "[11, 12]", penalty: 2, freeTries: 2}
      - id: longest-pause
        title: {en: You found the longest pause, ko: 가장 긴 대기 시간을 찾았다}
        points: 3
        after: [restarted]
        answer: {id: longest-pause, form: {type: number, unit: seconds}, equals: "300", tolerance: 2, penalty: 2, freeTries: 2}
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
        eventually: 30s
        cel:
          # A sender is recognized by its command, so a Job counts and a debug pod does not.
          cel: >-
            [pods.filter(p, p.spec.containers.exists(c, (c.?command.orValue([]) + c.?args.orValue([])).join(' ').matches('(?i)echo.*sent.*customers')))]
            .all(senders, senders.exists(p, p.status.phase == 'Succeeded' && p.status.containerStatuses[0].restartCount == 0)
            && senders.filter(p, p.status.phase != 'Failed').size() == 1 && senders.all(p, p.spec.restartPolicy != 'Always'))
            && !pods.exists(p, p.status.phase != 'Failed' && p.spec.containers.map(c, (c.?command.orValue([]) + c.?args.orValue([])).join(' ')).join(' ')
              .matches('(?is)sent.*customers.*sent.*customers|do[[:space:]].*customers.*done|xargs.*customers'))
            && !pods.exists(p, p.metadata.name == 'newsletter' && p.spec.restartPolicy == 'Always')
            && schedules.all(s, s.spec.suspend) && jobs.all(j, j.spec.?completions.orValue(j.spec.parallelism) <= 1)
          objects: {pods: {kind: Pod}, jobs: {kind: Job}, schedules: {kind: CronJob}}
        says:
          - when: "schedules.exists(s, !s.spec.suspend)"
            en: A CronJob runs its command again and again. The newsletter must be sent only once.
            ko: CronJob은 명령을 되풀이해서 실행합니다. 뉴스레터는 한 번만 보내야 합니다.
          - when: "pods.exists(p, p.spec.restartPolicy == 'Always' && p.status.containerStatuses[0].restartCount > 0)"
            en: "The kubelet keeps restarting the pod ${pods.filter(p, p.spec.restartPolicy == 'Always' && p.status.containerStatuses[0].restartCount > 0)[0].metadata.name}."
            ko: "kubelet이 Pod ${pods.filter(p, p.spec.restartPolicy == 'Always' && p.status.containerStatuses[0].restartCount > 0)[0].metadata.name}의 컨테이너를 계속 다시 시작합니다."
          - when: "jobs.exists(j, j.spec.?completions.orValue(j.spec.parallelism) > 1)"
            en: A Job runs its command more than once. The newsletter must be sent only once.
            ko: Job이 명령을 여러 번 실행합니다. 뉴스레터는 한 번만 보내야 합니다.
          - when: >-
              pods.exists(p, p.status.phase != 'Failed' && p.spec.containers.map(c, (c.?command.orValue([]) + c.?args.orValue([])).join(' ')).join(' ')
              .matches('(?is)sent.*customers.*sent.*customers|do[[:space:]].*customers.*done|xargs.*customers'))
            en: A pod repeats the echo command, or runs it in a loop. The newsletter must be sent only once.
            ko: echo 명령이 여러 번 있거나 루프 안에 있는 Pod가 있습니다. 뉴스레터는 한 번만 보내야 합니다.
          - when: "pods.filter(p, p.status.phase == 'Succeeded').size() > 1"
            en: Several pods are Completed. Keep exactly one, which has run the newsletter's echo command.
            ko: Completed인 Pod가 여러 개입니다. 뉴스레터의 echo 명령을 실행한 Pod 하나만 남기세요.
          - en: Exactly one pod must have the newsletter's echo command, and stay Completed after one run.
            ko: 뉴스레터의 echo 명령이 있는 Pod는 정확히 하나여야 하고, 한 번 실행된 뒤 Completed로 남아야 합니다.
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
        title: {en: "tracker answers requests", ko: "tracker가 요청에 응답한다"}
        # Hiding the symptom passes this check, so the last one has the points.
        points: 0
        eventually: 30s
        exec:
          in: {namespace: parcels, labelSelector: app=tracker}
          command: wget -qO- http://localhost:8080/healthz
          output: {contains: tracking}
        says:
          - when: "pods.exists(p, !has(p.metadata.deletionTimestamp) && p.status.?containerStatuses.orValue([]).exists(c, c.restartCount > 0))"
            objects: {pods: {kind: Pod, namespace: parcels, labelSelector: app=tracker}}
            en: tracker does not answer on port 8080. Its container has ended, and the kubelet has had to restart it.
            ko: tracker가 8080 포트에서 응답하지 않습니다. 컨테이너가 끝나서 kubelet이 다시 시작한 적이 있습니다.
          - en: tracker does not answer on port 8080. A new container needs some time to start.
            ko: tracker가 8080 포트에서 응답하지 않습니다. 새 컨테이너는 시작하는 데 시간이 걸립니다.
      - id: repaired
        title: {en: "The repair is in the Deployment, which runs the same program", ko: Deployment를 고쳤고 프로그램은 그대로이다}
        points: 0
        after: [answers]
        cel:
          cel: >-
            tracker != null && tracker.status.?updatedReplicas.orValue(0) > 0 && tracker.spec.template.spec.containers.exists(c,
            c.image in ['parcels/tracker', 'parcels/tracker:latest'] && !has(c.command) && !has(c.args)
            && !quantity(c.resources.?limits.?memory.orValue('1Gi')).isLessThan(quantity('200Mi')))
          objects: {tracker: {kind: Deployment, namespace: parcels, name: tracker}}
        says:
          - {when: tracker == null, en: There is no Deployment tracker., ko: Deployment tracker가 없습니다.}
          - when: "!tracker.spec.template.spec.containers.exists(c, c.image in ['parcels/tracker', 'parcels/tracker:latest'] && !has(c.command) && !has(c.args))"
            en: The Deployment tracker has another image, another command or arguments.
            ko: Deployment tracker의 이미지, 명령 또는 인자가 바뀌었습니다.
          - en: The pod that answers was not created from the Deployment's template as it is now.
            ko: 응답하는 Pod가 지금의 Deployment 템플릿으로 만들어진 것이 아닙니다.
      - id: guarded
        title: {en: "It would still be restarted if it hung or leaked memory", ko: "멈추거나 메모리가 새면 여전히 재시작된다"}
        points: 10
        after: [answers, repaired]
        hint:
          en: "Without its safeguards, the next real failure goes unnoticed. Keep a memory limit, and a liveness probe that would end a hang within ten and a half minutes."
          ko: "안전장치를 없애면 다음에 진짜 장애가 나도 알 수 없습니다. 메모리 제한과, 멈춘 서버를 10분 30초 안에 재시작시킬 liveness 프로브는 남겨 두세요."
        cel:
          # The probe must ask the server, and get an answer: one that always fails only postpones the next restart.
          # A command must not discard the result of its request. The limit is ten minutes plus the default grace period.
          cel: >-
            pods.size() > 0 && pods.all(p, has(p.metadata.ownerReferences)
            && p.status.?containerStatuses.orValue([]).all(c, c.?started.orValue(false)) && p.spec.containers.exists(c, c.image.startsWith('parcels/tracker')
            && quantity(c.resources.?limits.?memory.orValue('8Gi')).isLessThan(quantity('8Gi')) && has(c.livenessProbe) && [c.livenessProbe].all(probe,
              (has(probe.exec) ? [probe.exec.command.join(' ')].all(line, line.matches('(localhost|127[.]|0[.]0[.]0[.]0|::1|[$]).*8080')
                  && (line.matches('(wget|curl) .*8080/healthz([^[:alnum:]/]|$)|nc .*8080')
                    || line.matches('curl .*8080') && !line.matches(' (-[a-zA-Z]*f|--fail)'))
                  && !line.matches('8080.*([|][|]|;) *(true|:|exit 0|echo[^;&]*) *$')
                  && (line.contains('pipefail') || !line.matches('8080.*[|] *(cat|tee|head|tail|wc|tr|cut|sort|true)( [^|;&)`]*)?([|][|] *exit 1)? *$')))
                : string(has(probe.httpGet) ? probe.httpGet.port : probe.?tcpSocket.?port.orValue(0))
                  in ['8080'] + c.?ports.orValue([]).filter(port, port.containerPort == 8080).map(port, port.?name.orValue('')))
              && probe.?httpGet.?path.orValue('healthz') in ['healthz', '/healthz'] && probe.?httpGet.?scheme.orValue('HTTP') == 'HTTP')
            && [c.livenessProbe, c.?startupProbe.orValue(c.livenessProbe)].all(probe,
              probe.?initialDelaySeconds.orValue(0) + [probe.periodSeconds, probe.timeoutSeconds].max() * probe.failureThreshold
              + probe.?terminationGracePeriodSeconds.orValue(p.spec.terminationGracePeriodSeconds) <= 630)))
          objects:
            pods: {kind: Pod, namespace: parcels, labelSelector: app=tracker}
        says:
          - when: "pods.exists(p, p.spec.containers.all(c, !quantity(c.resources.?limits.?memory.orValue('8Gi')).isLessThan(quantity('8Gi'))))"
            en: tracker has no memory limit that it would reach before the node runs out of memory.
            ko: tracker에 노드의 메모리가 바닥나기 전에 걸릴 메모리 제한이 없습니다.
          - when: "pods.exists(p, p.spec.containers.all(c, !has(c.livenessProbe)))"
            en: tracker has no liveness probe.
            ko: tracker에 liveness 프로브가 없습니다.
          - when: "pods.exists(p, !has(p.metadata.ownerReferences))"
            en: A tracker pod does not belong to the Deployment.
            ko: Deployment에 속하지 않은 tracker Pod가 있습니다.
          - when: "pods.exists(p, p.status.containerStatuses.exists(c, !c.?started.orValue(false)))"
            en: A container of tracker does not count as started yet. The liveness probe runs only after the startup probe has succeeded.
            ko: tracker의 컨테이너가 아직 시작된 것으로 처리되지 않았습니다. liveness 프로브는 startup 프로브가 성공한 뒤에야 실행됩니다.
          - en: >-
              With its startup probe and its grace period, a tracker that hangs is restarted only after up to
              ${pods.map(p, p.spec.containers.filter(c, has(c.startupProbe)).map(c, c.startupProbe).map(probe,
              probe.?initialDelaySeconds.orValue(0) + [probe.periodSeconds, probe.timeoutSeconds].max() * probe.failureThreshold
              + probe.?terminationGracePeriodSeconds.orValue(p.spec.terminationGracePeriodSeconds))).flatten().filter(seconds, seconds > 630)[0]}
              seconds, which is more than ten and a half minutes.
            ko: >-
              startup 프로브와 종료 유예 시간을 합하면 멈춘 tracker가 재시작되기까지 최대
              ${pods.map(p, p.spec.containers.filter(c, has(c.startupProbe)).map(c, c.startupProbe).map(probe,
              probe.?initialDelaySeconds.orValue(0) + [probe.periodSeconds, probe.timeoutSeconds].max() * probe.failureThreshold
              + probe.?terminationGracePeriodSeconds.orValue(p.spec.terminationGracePeriodSeconds))).flatten().filter(seconds, seconds > 630)[0]}초가
              걸려서 10분 30초를 넘습니다.
          - en: >-
              With its liveness probe and its grace period, a tracker that hangs is restarted only after up to
              ${pods.map(p, p.spec.containers.filter(c, has(c.livenessProbe)).map(c, c.livenessProbe).map(probe,
              probe.?initialDelaySeconds.orValue(0) + [probe.periodSeconds, probe.timeoutSeconds].max() * probe.failureThreshold
              + probe.?terminationGracePeriodSeconds.orValue(p.spec.terminationGracePeriodSeconds))).flatten().filter(seconds, seconds > 630)[0]}
              seconds, which is more than ten and a half minutes.
            ko: >-
              liveness 프로브와 종료 유예 시간을 합하면 멈춘 tracker가 재시작되기까지 최대
              ${pods.map(p, p.spec.containers.filter(c, has(c.livenessProbe)).map(c, c.livenessProbe).map(probe,
              probe.?initialDelaySeconds.orValue(0) + [probe.periodSeconds, probe.timeoutSeconds].max() * probe.failureThreshold
              + probe.?terminationGracePeriodSeconds.orValue(p.spec.terminationGracePeriodSeconds))).flatten().filter(seconds, seconds > 630)[0]}초가
              걸려서 10분 30초를 넘습니다.
          - en: The liveness probe of tracker does not ask its own /healthz on port 8080, or ignores the result.
            ko: tracker의 liveness 프로브가 자신의 8080 포트에 있는 /healthz를 확인하지 않거나 결과를 무시합니다.
