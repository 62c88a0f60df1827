# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The Service forwards to the wrong port
  ko: 엉뚱한 포트로 전달하는 Service
topic: network
level: 1
uses: [backend-service]
break:
  - patch: {kind: Service, namespace: shop, name: backend, patch: {spec: {ports: [{port: 80, targetPort: 8080}]}}}
repair:
  - patch: {kind: Service, namespace: shop, name: backend, patch: {spec: {ports: [{port: 80, targetPort: 9090}]}}}
wrong:
  second-service:
    - kubectl: expose deployment backend -n shop --name=api --port=80 --target-port=9090
    - patch: {kind: ConfigMap, namespace: shop, name: frontend, patch: {data: {backend-url: "http://api"}}}
    - kubectl: rollout restart deployment frontend -n shop
hints:
  - en: Follow a request from the frontend to the backend. At which address and port does it arrive?
    ko: frontend에서 backend로 가는 요청을 따라가 보세요. 어느 주소의 어느 포트에 도착하나요?
  - en: Compare the `targetPort` of the Service `backend` with the port on which the backend listens.
    ko: Service `backend`의 `targetPort`와 backend가 실제로 여는 포트를 비교하세요.
explanation:
  en: The Service forwarded to port 8080, but the backend listens on 9090. The pod stayed ready, because probes do not go through the Service. Set `targetPort` to 9090.
  ko: Service는 8080 포트로 전달하는데 backend는 9090 포트를 엽니다. 프로브는 Service를 거치지 않으므로 Pod는 계속 준비 상태였습니다. `targetPort`를 9090으로 고치면 됩니다.
find:
  - kubectl describe service backend -n shop
  - kubectl logs deployment/backend -n shop
