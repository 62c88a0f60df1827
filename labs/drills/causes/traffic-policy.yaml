# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The Service uses only endpoints on the client's node
  ko: 같은 노드의 엔드포인트만 쓰는 Service
topic: network
level: 3
uses: [backend-service]
break:
  - patch: {kind: Service, namespace: shop, name: backend, patch: {spec: {internalTrafficPolicy: Local}}}
repair:
  - patch: {kind: Service, namespace: shop, name: backend, patch: {spec: {internalTrafficPolicy: Cluster}}}
hints:
  - en: From a frontend pod, call the backend's pod directly, and then through its Service.
    ko: frontend Pod에서 backend Pod를 직접 호출해 보고, Service를 거쳐서도 호출해 보세요.
  - en: The frontend and the backend run on different nodes. Which field of the Service makes that matter?
    ko: frontend와 backend는 서로 다른 노드에 있습니다. Service의 어느 필드 때문에 이것이 문제가 될까요?
explanation:
  en: "With `internalTrafficPolicy: Local`, kube-proxy uses only the endpoints on its own node. The frontend's node has no backend pod, so the packets were dropped. Set the policy to `Cluster`."
  ko: "`internalTrafficPolicy: Local`이면 kube-proxy는 자기 노드의 엔드포인트만 씁니다. frontend의 노드에는 backend Pod가 없어 패킷이 버려졌습니다. `Cluster`로 고치면 됩니다."
find:
  - kubectl get pods -n shop -o wide
  - kubectl describe service backend -n shop
