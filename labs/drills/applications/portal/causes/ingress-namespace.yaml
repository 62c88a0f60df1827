# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The Ingress is in another namespace than its Services
  ko: Service와 다른 네임스페이스에 만든 Ingress
topic: network
level: 2
uses: [ingress-class, ingress-paths]
break:
  - kubectl: delete ingress portal -n portal
  - create:
      manifest:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata: {name: portal, namespace: default}
        spec: &spec
          ingressClassName: nginx
          rules:
            - host: portal.example.com
              http:
                paths:
                  - {path: /, pathType: Prefix, backend: {service: {name: home, port: {name: http}}}}
                  - {path: /courses, pathType: Prefix, backend: {service: {name: courses, port: {name: http}}}}
                  - {path: /grades, pathType: Prefix, backend: {service: {name: grades, port: {name: http}}}}
repair:
  - kubectl: delete ingress portal -n default
  - create: &ingress
      manifest: {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: portal, namespace: portal}, spec: *spec}
wrong:
  both:
    - create: *ingress
hints:
  - en: Every page has the status 503, although the pods are ready. Which Services does the ingress controller's log name?
    ko: Pod는 준비되어 있는데 모든 페이지의 상태 코드가 503입니다. 인그레스 컨트롤러의 로그에는 어떤 Service가 나오나요?
  - en: List the Ingresses of all namespaces. In which namespace does an Ingress look for its Services? To move one, recreate the Ingress there.
    ko: 모든 네임스페이스의 Ingress를 조회하세요. Ingress는 Service를 어느 네임스페이스에서 찾나요? Ingress를 옮기려면 그 네임스페이스에 다시 만드세요.
explanation:
  en: The Ingress was deleted and created again without `-n portal`, so it went to `default`. An Ingress can refer only to Services in its own namespace. Create it in `portal`, and delete the other one, because the older of two equal rules wins.
  ko: Ingress를 지웠다가 `-n portal` 없이 다시 만들어 `default`에 생겼습니다. Ingress는 자기 네임스페이스의 Service만 참조할 수 있습니다. `portal`에 다시 만들고, 같은 규칙이 둘이면 오래된 쪽이 이기므로 잘못 만든 것은 지우면 됩니다.
find:
  - kubectl get ingresses -A
  - kubectl describe ingress portal
