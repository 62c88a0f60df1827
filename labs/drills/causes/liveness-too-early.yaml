# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The liveness probe kills the frontend while it starts
  ko: 시작 중인 frontend를 죽이는 liveness 프로브
topic: workloads
level: 2
break:
  - patch:
      kind: Deployment
      namespace: shop
      name: frontend
      patch:
        spec:
          template: {spec: {containers: [{name: frontend, livenessProbe: {initialDelaySeconds: 0, periodSeconds: 1, failureThreshold: 1}}]}}
repair:
  - patch:
      kind: Deployment
      namespace: shop
      name: frontend
      patch:
        spec:
          template:
            spec: {containers: [{name: frontend, livenessProbe: {initialDelaySeconds: 10, periodSeconds: 10, failureThreshold: 3}}]}
right:
  startup-probe:
    - patch:
        kind: Deployment
        namespace: shop
        name: frontend
        patch:
          spec:
            template:
              spec:
                containers:
                  - name: frontend
                    startupProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2, failureThreshold: 15}
wrong:
  no-probe:
    - patch:
        kind: Deployment
        namespace: shop
        name: frontend
        patch: {spec: {template: {spec: {containers: [{name: frontend, livenessProbe: null}]}}}}
hints:
  - en: The frontend restarts, but its log has no error. Who stops it?
    ko: frontend가 재시작되는데 로그에는 오류가 없습니다. 누가 멈추는 걸까요?
  - en: The frontend needs three seconds to start. How long does its liveness probe wait?
    ko: frontend는 시작하는 데 3초가 걸립니다. liveness 프로브는 얼마나 기다려 주나요?
explanation:
  en: The liveness probe began at once and allowed no failure, so the kubelet killed each container before it had opened its port. Delay the probe, or add a startup probe.
  ko: liveness 프로브가 곧바로 시작되고 실패를 한 번도 허용하지 않아, 포트가 열리기 전에 kubelet이 컨테이너를 죽였습니다. 프로브의 시작을 늦추거나 startup 프로브를 추가하면 됩니다.
find:
  - kubectl get pods -n shop
  - kubectl describe pods -n shop -l app=frontend --show-events
