# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A key of the ConfigMap was renamed
  ko: 이름이 바뀐 ConfigMap 키
topic: workloads
level: 1
uses: [frontend-config]
break:
  - patch: {kind: ConfigMap, namespace: shop, name: frontend, patch: {data: {backend-url: null, backend_url: "http://backend"}}}
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
repair:
  - patch: {kind: ConfigMap, namespace: shop, name: frontend, patch: {data: {backend-url: "http://backend", backend_url: null}}}
right:
  new-key:
    - patch:
        kind: Deployment
        namespace: shop
        name: frontend
        patch:
          spec:
            template: {spec: {containers: [{name: frontend, env: [{name: BACKEND_URL, valueFrom: {configMapKeyRef: {key: backend_url}}}]}]}}
wrong:
  hard-coded:
    - kubectl: set env deployment/frontend -n shop BACKEND_URL=http://backend
hints:
  - en: The kubelet cannot create the frontend's containers. The events of a pod say what it lacks.
    ko: kubelet이 frontend의 컨테이너를 만들지 못합니다. 무엇이 없는지는 Pod의 이벤트에 나옵니다.
  - en: Compare the key in the event with the keys of the ConfigMap `frontend`, character by character.
    ko: 이벤트에 나온 키와 ConfigMap `frontend`의 키를 한 글자씩 비교하세요.
explanation:
  en: The key `backend-url` was renamed to `backend_url`. The kubelet resolves variables only when it starts a container, so the mistake went unnoticed until the pods were replaced. Make the key and the reference match.
  ko: 키 `backend-url`이 `backend_url`로 바뀌었습니다. kubelet은 컨테이너를 시작할 때만 환경 변수를 채우므로 Pod가 교체되고 나서야 문제가 드러났습니다. 키와 참조를 일치시키면 됩니다.
find:
  - kubectl describe pods -n shop -l app=frontend --show-events
  - kubectl get configmap frontend -n shop -o yaml
