# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The Ingress names a class that no controller serves
  ko: 처리할 컨트롤러가 없는 클래스를 지정한 Ingress
topic: network
level: 1
uses: [ingress-class]
break:
  - patch: {kind: Ingress, namespace: portal, name: portal, patch: {spec: {ingressClassName: traefik}}}
repair:
  - patch: {kind: Ingress, namespace: portal, name: portal, patch: {spec: {ingressClassName: nginx}}}
wrong:
  no-class:
    - patch: {kind: Ingress, namespace: portal, name: portal, patch: {spec: {ingressClassName: null}}}
hints:
  - en: The ingress controller answers 404 itself, so it knows no rule for this host. Does the Ingress have an address?
    ko: 인그레스 컨트롤러가 직접 404로 응답합니다. 이 호스트의 규칙을 모른다는 뜻입니다. Ingress에 주소가 있나요?
  - en: Compare the class of the Ingress with `kubectl get ingressclasses`.
    ko: Ingress의 클래스를 `kubectl get ingressclasses`의 결과와 비교하세요.
explanation:
  en: The Ingress was copied from a cluster that uses the class `traefik`. The API server accepts any class name, but a controller serves only the Ingresses of its own class. Set `ingressClassName` to `nginx`. The default class applies only when an Ingress is created.
  ko: "`traefik` 클래스를 쓰는 클러스터에서 Ingress를 복사해 왔습니다. API 서버는 어떤 클래스 이름이든 받아들이지만 컨트롤러는 자기 클래스의 Ingress만 처리합니다. `ingressClassName`을 `nginx`로 바꾸면 됩니다. 기본 클래스는 Ingress를 만들 때만 적용됩니다."
find:
  - kubectl get ingresses,ingressclasses -n portal
