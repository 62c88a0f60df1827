# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The CPU request lacks its unit
  ko: 단위가 빠진 CPU 요청량
topic: scheduling
level: 1
break:
  - kubectl: set resources deployment backend -n shop --requests=cpu=200
repair:
  - kubectl: set resources deployment backend -n shop --requests=cpu=200m
wrong:
  no-request:
    - patch:
        kind: Deployment
        namespace: shop
        name: backend
        patch: {spec: {template: {spec: {containers: [{name: backend, resources: {requests: null}}]}}}}
hints:
  - en: Why does the backend's pod fit on no node? Read its events.
    ko: backend Pod는 왜 어느 노드에도 들어가지 못할까요? 이벤트를 읽어 보세요.
  - en: Compare the CPU request with the runbook, including the unit.
    ko: CPU 요청량을 단위까지 런북과 비교하세요.
explanation:
  en: The backend requested `200` CPUs instead of `200m`, a fifth of one. The scheduler goes by requests, not by actual usage, and no node is that large. Add the unit.
  ko: backend가 CPU를 `200m`(0.2개)가 아니라 200개 요청했습니다. 스케줄러는 실제 사용량이 아닌 요청량으로 판단하는데 그렇게 큰 노드는 없습니다. 단위를 붙이면 됩니다.
find:
  - kubectl get pods -n shop
  - kubectl describe pods -n shop -l app=backend
