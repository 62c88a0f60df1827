# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The readiness probe requests the wrong path
  ko: 경로가 잘못된 readiness 프로브
topic: workloads
level: 1
break:
  - patch:
      kind: Deployment
      namespace: shop
      name: frontend
      patch: {spec: {template: {spec: {containers: [{name: frontend, readinessProbe: {httpGet: {path: /health}}}]}}}}
repair:
  - patch:
      kind: Deployment
      namespace: shop
      name: frontend
      patch: {spec: {template: {spec: {containers: [{name: frontend, readinessProbe: {httpGet: {path: /healthz}}}]}}}}
wrong:
  no-probe:
    - patch:
        kind: Deployment
        namespace: shop
        name: frontend
        patch: {spec: {template: {spec: {containers: [{name: frontend, readinessProbe: null}]}}}}
  port-only:
    - patch:
        kind: Deployment
        namespace: shop
        name: frontend
        patch: {spec: {template: {spec: {containers: [{name: frontend, readinessProbe: {httpGet: null, tcpSocket: {port: 8080}}}]}}}}
hints:
  - en: A running pod is not always a ready pod. Look at the frontend's `READY` column.
    ko: 실행 중인 Pod가 모두 준비된 것은 아닙니다. frontend의 `READY` 열을 보세요.
  - en: The readiness probe gets a 404. Compare its path with the runbook.
    ko: readiness 프로브가 404를 받습니다. 경로를 런북과 비교하세요.
explanation:
  en: The probe requested `/health` and got a 404, so the frontend's pods never became ready. A Service normally sends traffic only to ready pods. Change the path to `/healthz`.
  ko: 프로브가 `/health`를 요청해 404를 받았으므로 frontend Pod가 준비 상태가 되지 못했습니다. Service는 보통 준비된 Pod에만 트래픽을 보냅니다. 경로를 `/healthz`로 고치면 됩니다.
find:
  - kubectl get pods -n shop
  - kubectl describe pods -n shop -l app=frontend --show-events
