# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: rollout-and-undo, number: "4.4"}
title: {en: "Undo a stuck rolling update", ko: 롤링 업데이트와 롤백}
minutes: 25
picture: application
objectives:
  - en: You can say what Kubernetes does about a rolling update that makes no progress, and what it leaves to you.
    ko: 롤링 업데이트가 더 나아가지 못할 때 쿠버네티스가 무엇을 하고, 무엇을 사람에게 맡기는지 말할 수 있습니다.
  - en: You can work out from maxSurge and maxUnavailable how many pods there are in the middle of an update.
    ko: maxSurge와 maxUnavailable로 업데이트 도중의 Pod 수를 계산할 수 있습니다.
  - en: You can undo an update, and explain where the old version comes from.
    ko: 업데이트를 되돌리고, 예전 버전이 어디에서 오는지 설명할 수 있습니다.
cluster:
  preset: basic
  images:
    "nginx:1.72": {pull: {fails: notFound}}
    "api:v1": {logs: ["listening on :8080, health check at /healthz"], serves: [{port: 8080, paths: {/healthz: {code: 200}}}]}
    "api:v2": {logs: ["listening on :8080, health check at /readyz"], serves: [{port: 8080, paths: {/readyz: {code: 200}}}]}
    "api:v3": {logs: ["listening on :9090, health check at /healthz"], serves: [{port: 9090, paths: {/healthz: {code: 200}}}]}
    "api:v4":
      needs: [{variables: [TLS_MODE=strict], error: this version requires the variable TLS_MODE=strict}]
      serves: [{port: 8080, paths: {/healthz: {code: 200}}}]
variants:
  # Each release of the api image needs another change to the pod template.
  release: {choice: [v2, v3, v4]}
submission:
  continues: ["12271972476101648440", "676267536817126105"]
setup:
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec:
          replicas: 4
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              containers: [{name: web, image: "nginx:1.26"}]
  - wait:
      until:
        cel: "web != null && has(web.status.readyReplicas) && web.status.readyReplicas == 4"
        objects: {web: deployment/web}
      atMost: 60s
tasks:
  - id: stuck
    title: {en: Update to a version that does not exist, ko: 없는 버전으로 업데이트하기}
    hints:
      - afterFailed: typo
        en: "`kubectl set image` changes the image of a container. The lab is about the mistyped version."
        ko: "컨테이너의 이미지는 `kubectl set image`로 바꿉니다. 이 실습의 주제는 잘못 입력한 버전입니다."
      - afterFailed: deadline
        en: "A Deployment has ten minutes to make progress. Advance the clock past that deadline with `labkit clock`."
        ko: "Deployment가 진척을 보여야 하는 시간은 10분입니다. `labkit clock`으로 시계를 그 뒤까지 돌리세요."
      - afterFailed: available
        en: "The update alone does not cause this. Run `labkit reset --task`, and change only the image."
        ko: "업데이트만 해서는 이렇게 되지 않습니다. `labkit reset --task`를 실행하고 이미지만 바꾸세요."
    checks:
      - id: typo
        title: {en: "You set the image to nginx:1.72", ko: "이미지를 nginx:1.72로 바꾸었다"}
        points: 1
        has: {of: deployment/web, fields: {spec: {template: {spec: {containers: [{image: "nginx:1.72"}]}}}}}
      - id: deadline
        points: 3
        after: [typo]
        condition: {of: deployment/web, type: Progressing, status: "False", reason: ProgressDeadlineExceeded}
      - id: available
        points: 2
        after: [deadline]
        throughout: task
        pods: {of: deployment/web, are: Ready, count: {atLeast: 3}}
  - id: undo
    title: {en: "Understand the update, and undo it", ko: 이해하고 되돌리기}
    hints:
      - afterFailed: serving
        en: "The question is about the time before the undo: how many pods did `kubectl get pods` show as 1/1 and Running? If you have already undone the update, work it out from the Deployment's maxUnavailable. Answer with a number."
        ko: "되돌리기 전의 상태를 묻는 것입니다. kubectl get pods에서 1/1, Running인 Pod는 몇 개였나요? 이미 되돌렸다면 Deployment의 maxUnavailable로 계산해 보세요. 답은 숫자로 쓰세요."
      - afterFailed: back
        en: "Kubernetes does not undo the update for you. `kubectl rollout --help` lists the command. A second undo returns to the mistyped version."
        ko: "아무도 대신 되돌려 주지 않습니다. 명령은 `kubectl rollout --help`에 나옵니다. 두 번 되돌리면 다시 잘못 입력한 버전이 됩니다."
      - afterFailed: back
        en: "If there were other updates in between, find the revision with nginx:1.26 in the history, and select it with `--to-revision`. If you deleted the Deployment, its history is gone, too: run `labkit reset --task`."
        ko: "중간에 다른 업데이트도 했다면 이력에서 nginx:1.26인 리비전을 찾아 `--to-revision`으로 지정하세요. Deployment를 지웠다면 이력도 함께 사라졌으니 `labkit reset --task`를 실행하세요."
      - afterFailed: available
        en: "The undo alone does not cause this. Run `labkit reset --task`, and leave the pods alone."
        ko: "되돌리기만 해서는 이렇게 되지 않습니다. `labkit reset --task`를 실행하고 Pod는 그대로 두세요."
      - afterFailed: kept
        en: "In the output of `kubectl get pods`, the AGE column distinguishes the original pods from those that the undo started. Answer with a number."
        ko: "kubectl get pods의 AGE 열을 보면 업데이트 전부터 있던 Pod와 되돌리면서 새로 시작한 Pod를 구별할 수 있습니다. 답은 숫자로 쓰세요."
    checks:
      - id: mistyped
        title: {en: "There was an update to nginx:1.72", ko: "nginx:1.72로 업데이트한 적이 있다"}
        points: 0
        sometime: task
        has:
          of: replicasets -l app=web
          fields: {spec: {template: {spec: {containers: [{image: "nginx:1.72"}]}}}}
          count: {atLeast: 1}
      - id: serving
        title: {en: You counted the pods that kept serving during the failed update, ko: 업데이트가 멈춘 동안 서비스한 Pod의 수를 맞혔다}
        points: 2
        after: [mistyped]
        answer: {form: {type: number}, equals: "3", penalty: 1}
      - id: back
        points: 3
        after: [mistyped]
        runs: {of: deployment/web, image: "nginx:1.26", pods: {atLeast: 4}}
      - id: available
        points: 2
        after: [back]
        throughout: task
        pods: {of: deployment/web, are: Ready, count: {atLeast: 3}}
      - id: kept
        title: {en: You counted the pods that were running the whole time, ko: 처음부터 계속 실행된 Pod의 수를 맞혔다}
        points: 2
        after: [available]
        answer:
          form: {type: number}
          # The second value is for a student who has replaced further pods.
          oneOf:
            cel: >-
              [3, pods.filter(p, timestamp(p.metadata.creationTimestamp) - timestamp(web.metadata.creationTimestamp) < duration('5s')).size()]
            objects: {pods: pods -l app=web, web: deployment/web}
          measuredWhen: "pods.all(p, p.spec.containers[0].image == 'nginx:1.26')"
          penalty: 1
  - id: your-turn
    title: {en: "Your turn: no way back", ko: "직접 해 보기: 되돌릴 수 없는 업데이트"}
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: store}}}
      - apply:
          manifest:
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: api, namespace: store}
            spec:
              replicas: 4
              strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
              selector: {matchLabels: {app: api}}
              template:
                metadata: {labels: {app: api}}
                spec:
                  containers:
                    - name: api
                      image: "api:v1"
                      resources: {requests: {cpu: 1500m}}
                      readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 5}
      - wait:
          until:
            cel: "pods.filter(p, p.status.phase == 'Running').size() >= 4"
            objects: {pods: pods -n store}
          atMost: 6m
      - wait: 6s
      - kubectl: set image deployment api -n store api=api:${release}
      - wait: 2s
    hints:
      - en: "What is the new pod waiting for, and what are the old pods waiting for? There is more than one obstacle."
        ko: "새 Pod는 무엇을 기다리고, 예전 Pod는 무엇을 기다리나요? 걸림돌은 하나가 아닙니다."
      - en: "The nodes have no room for a fifth pod, so an old pod has to go first. Look at the Deployment's strategy. Once a new pod has started, read its log and its events."
        ko: "노드에 다섯 번째 Pod가 들어갈 자리가 없으니 예전 Pod 하나가 먼저 비켜야 합니다. Deployment의 strategy를 보세요. 새 Pod가 시작되면 로그와 이벤트를 읽으세요."
      - en: "Run `kubectl edit deployment api -n store`, and set maxUnavailable to 1. Then adapt the template to the new pod's log: the probe's path, the probe's port, or a variable."
        ko: "`kubectl edit deployment api -n store`로 maxUnavailable을 1로 바꾸세요. 그런 다음 새 Pod의 로그에 맞춰 템플릿을 고칩니다. 프로브의 경로, 프로브의 포트, 환경 변수 중 하나입니다."
    explanation:
      en: "With maxUnavailable at 0, an update needs room for an extra pod. In a full cluster, the new pod and the old ones wait for each other. Allowing exactly one unavailable pod ended the deadlock, and also limited the damage when the new version did not become ready."
      ko: "maxUnavailable이 0이면 업데이트에 Pod 하나만큼의 여유가 필요합니다. 클러스터가 꽉 차 있으면 새 Pod와 예전 Pod가 서로를 기다립니다. 딱 하나만 빠지도록 허용하자 교착이 풀렸고, 새 버전이 준비되지 않았을 때의 피해도 하나로 그쳤습니다."
    checks:
      - id: updated
        title: {en: "Four pods of the new version are available, with their safeguards", ko: "안전장치를 유지한 새 버전의 Pod 네 개가 Available이다"}
        points: 6
        all:
          - runs:
              of: deployment/api -n store
              pods: {atLeast: 4}
              image: api:${release}
              container:
                readinessProbe: {httpGet: {$not: null}}
                resources: {requests: {cpu: {$atLeast: 1500m}}}
          - pods: {of: pods -n store, image: "api:v1", count: 0}
      - id: no-outage
        title: {en: "The update has finished without an outage", ko: "서비스를 끊지 않고 업데이트를 마쳤다"}
        points: 4
        after: [updated]
        throughout: task
        # Not by owner, because the pods keep serving while their Deployment is orphaned and created again.
        pods: {of: pods -l app=api -n store, image: api, are: Ready, count: {atLeast: 3}}
