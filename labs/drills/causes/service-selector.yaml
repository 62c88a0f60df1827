# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The Service's selector matches no pod
  ko: 어느 Pod와도 맞지 않는 Service 셀렉터
topic: network
level: 1
break:
  - patch: {kind: Service, namespace: shop, name: frontend, patch: {spec: {selector: {app: front-end}}}}
repair:
  - patch: {kind: Service, namespace: shop, name: frontend, patch: {spec: {selector: {app: frontend}}}}
right:
  recreate:
    - kubectl: delete service frontend -n shop
    - kubectl: expose deployment frontend -n shop --port=80 --target-port=8080
wrong:
  relabel-a-pod:
    - node: {name: master, command: [kubectl label -n shop --overwrite $(kubectl get pods -n shop -l app=frontend -o name | head -n 1) app=front-end]}
    - patch: {kind: NetworkPolicy, namespace: shop, name: backend, patch: {spec: {ingress: [{from: [{podSelector: {matchExpressions: [{key: app, operator: In, values: [frontend, front-end]}]}}]}]}}}
hints:
  - en: Does the Service `frontend` have endpoints?
    ko: Service `frontend`에 엔드포인트가 있나요?
  - en: Compare the Service's selector with the labels of the pods.
    ko: Service의 셀렉터와 Pod의 레이블을 비교하세요.
explanation:
  en: The Service selected `app=front-end`, but the pods have `app=frontend`. It had no endpoints, so kube-proxy's rules rejected each connection. Correct the selector.
  ko: Service의 셀렉터는 `app=front-end`인데 Pod의 레이블은 `app=frontend`입니다. 엔드포인트가 없어 kube-proxy의 규칙이 연결을 모두 거부했습니다. 셀렉터를 고치면 됩니다.
find:
  - kubectl describe service frontend -n shop
  - kubectl get pods -n shop --show-labels
