# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: An init container waits for a Service that is gone
  ko: 없어진 Service를 기다리는 init 컨테이너
topic: workloads
level: 2
break:
  - patch:
      kind: Deployment
      namespace: shop
      name: backend
      patch:
        spec:
          template:
            spec:
              initContainers:
                - name: wait
                  image: busybox
                  command: [sh, -c, until nc -z -w 2 cache 6379; do echo waiting for cache; sleep 10; done]
repair:
  - patch: {kind: Deployment, namespace: shop, name: backend, patch: {spec: {template: {spec: {initContainers: null}}}}}
hints:
  - en: What has to finish before the backend's container can start?
    ko: backend의 컨테이너가 시작되려면 무엇이 먼저 끝나야 하나요?
  - en: Read the init container's log with `kubectl logs -c`. Is the Service that it waits for in the runbook?
    ko: "`kubectl logs -c`로 init 컨테이너의 로그를 읽어 보세요. 기다리는 Service가 런북에 있나요?"
explanation:
  en: An old manifest brought back an init container that waits for `cache`, which the shop no longer has. The backend cannot start until that container succeeds. Remove the init container.
  ko: 예전 매니페스트가 적용되면서, 지금은 없는 `cache`를 기다리는 init 컨테이너가 되살아났습니다. 이 컨테이너가 성공해야 backend가 시작됩니다. init 컨테이너를 지우면 됩니다.
find:
  - kubectl get pods -n shop
  - kubectl logs deployment/backend -n shop -c wait
