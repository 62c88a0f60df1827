# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The memory limit is too low
  ko: 너무 낮은 메모리 제한
topic: workloads
level: 1
break:
  - kubectl: set resources deployment frontend -n shop --limits=memory=28Mi
repair:
  - kubectl: set resources deployment frontend -n shop --limits=memory=128Mi
right:
  more-of-everything:
    - kubectl: set resources deployment frontend -n shop --limits=memory=256Mi --requests=cpu=0.25
    - kubectl: scale deployment frontend -n shop --replicas=3
    - kubectl: delete pods --all -n shop
wrong:
  no-limit:
    - patch:
        kind: Deployment
        namespace: shop
        name: frontend
        patch: {spec: {template: {spec: {containers: [{name: frontend, resources: {limits: null}}]}}}}
  undo-both:
    - kubectl: rollout undo deployment/frontend -n shop
    - kubectl: rollout undo deployment/backend -n shop
hints:
  - en: Why did the frontend's containers end? Look for `Last State` in the description of a pod.
    ko: frontend의 컨테이너는 왜 종료되었나요? `kubectl describe`에서 `Last State`를 찾아보세요.
  - en: "`OOMKilled` means that the container ran out of memory. Compare its limit with the runbook."
    ko: "`OOMKilled`는 메모리가 부족했다는 뜻입니다. 메모리 제한을 런북과 비교하세요."
explanation:
  en: The frontend needs about 48Mi of memory, but its limit was 28Mi. The kernel killed it at each start, which shows as `OOMKilled` and exit code 137. Set the limit to 128Mi.
  ko: frontend에는 메모리가 약 48Mi 필요한데 제한이 28Mi였습니다. 시작할 때마다 커널이 프로세스를 죽여 `OOMKilled`와 종료 코드 137이 남았습니다. 제한을 128Mi로 고치면 됩니다.
find:
  - kubectl get pods -n shop
  - kubectl describe pods -n shop -l app=frontend --show-events
