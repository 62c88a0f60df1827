# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: Another team's Ingress has a longer path on the same host
  ko: 같은 호스트에 더 긴 경로를 등록한 다른 팀의 Ingress
topic: network
level: 3
break:
  - create:
      manifest:
        - {apiVersion: v1, kind: Namespace, metadata: {name: redesign}}
        - apiVersion: v1
          kind: Pod
          metadata: {name: preview, namespace: redesign, labels: {app: preview}}
          spec: {terminationGracePeriodSeconds: 1, containers: [{name: preview, image: "portal/preview:0.1"}]}
        - apiVersion: v1
          kind: Service
          metadata: {name: preview, namespace: redesign}
          spec: {selector: {app: preview}, ports: [{port: 80, targetPort: 8080}]}
        - apiVersion: networking.k8s.io/v1
          kind: Ingress
          metadata: {name: preview, namespace: redesign}
          spec:
            ingressClassName: nginx
            rules:
              - host: portal.example.com
                http: {paths: [{path: /grades/current, pathType: Prefix, backend: {service: {name: preview, port: {number: 80}}}}]}
repair:
  - kubectl: >-
      patch ingress preview -n redesign --type=json
      -p '[{"op": "replace", "path": "/spec/rules/0/host", "value": "preview.example.com"}]'
right:
  remove:
    - kubectl: delete ingress preview -n redesign
wrong:
  same-path:
    - kubectl: >-
        patch ingress portal -n portal --type=json
        -p '[{"op": "add", "path": "/spec/rules/0/http/paths/-", "value": {"path": "/grades/current", "pathType": "Prefix", "backend": {"service": {"name": "grades", "port": {"name": "http"}}}}}]'
hints:
  - en: One page comes from a service that the portal does not have. The ingress controller's log says where it sent the request.
    ko: 포털에 없는 서비스가 응답하는 페이지가 있습니다. 요청이 어디로 전달되었는지는 인그레스 컨트롤러의 로그에 나옵니다.
  - en: The controller merges the rules of all Ingresses for a host, from all namespaces. Which rule wins if two match?
    ko: 컨트롤러는 모든 네임스페이스의 Ingress에서 같은 호스트의 규칙을 합칩니다. 두 규칙이 모두 일치하면 어느 쪽이 이기나요?
explanation:
  en: The Ingress `preview` in the namespace `redesign` used the portal's host, with the path `/grades/current`. A host belongs to no namespace, and the longest matching path wins, so students got the preview. Give that Ingress its own host, or delete it.
  ko: "`redesign` 네임스페이스의 Ingress `preview`가 포털의 호스트에 `/grades/current` 경로를 등록했습니다. 호스트는 특정 네임스페이스의 소유가 아니고 일치하는 경로 중 가장 긴 것이 이기므로 학생에게 미리보기 페이지가 나왔습니다. 그 Ingress에 별도의 호스트를 주거나 지우면 됩니다."
find:
  - kubectl logs deployment/ingress-nginx-controller -n ingress-nginx --tail=3
  - kubectl get ingresses -A
