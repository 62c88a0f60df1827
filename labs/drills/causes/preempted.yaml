# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A load test has preempted the frontend
  ko: frontend를 선점한 부하 테스트
topic: scheduling
level: 3
order: -10
break:
  - kubectl: create priorityclass urgent --value=100000
  - kubectl: create namespace perf
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: load-test, namespace: perf}
        spec:
          priorityClassName: urgent
          nodeSelector: {pool: web}
          containers: [{name: load, image: nginx, resources: {requests: {cpu: 1750m}}}]
  - wait: 5s
repair:
  - kubectl: delete pod load-test -n perf --wait=false
wrong:
  no-request:
    - patch:
        kind: Deployment
        namespace: shop
        name: frontend
        patch: {spec: {template: {spec: {containers: [{name: frontend, resources: {requests: null}}]}}}}
  tiny-request:
    - kubectl: set resources deployment frontend -n shop --requests=cpu=1m
hints:
  - en: The frontend used to fit on `worker1`. What takes up the room now?
    ko: frontend는 원래 `worker1`에 들어갔습니다. 지금은 무엇이 자리를 차지하고 있나요?
  - en: "`kubectl describe node worker1` lists the pods of all namespaces with their requests."
    ko: "`kubectl describe node worker1`에는 모든 네임스페이스의 Pod와 요청량이 나옵니다."
explanation:
  en: A forgotten load test with a high priority requested nearly all CPU of `worker1`. The scheduler preempted the frontend's pods for it, and their replacements did not fit. Delete the load test.
  ko: 우선순위가 높은 부하 테스트가 `worker1`의 CPU를 거의 다 요청한 채 방치되었습니다. 스케줄러가 frontend Pod를 선점했고 새 Pod는 들어갈 자리가 없었습니다. 부하 테스트를 지우면 됩니다.
find:
  - kubectl get events -n shop
  - kubectl describe node worker1
