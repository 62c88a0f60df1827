# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: open-a-gateway
# Attaches the first route to both listeners, so the redirect never gets a request.
steps:
  - task: gateway
    apply:
      manifest:
        apiVersion: gateway.networking.k8s.io/v1
        kind: Gateway
        metadata: {name: cafe}
        spec:
          gatewayClassName: nginx
          listeners:
            - name: https
              protocol: HTTPS
              port: 443
              hostname: cafe.example
              tls: {certificateRefs: [{name: cafe-tls}]}
  - task: route
    apply:
      manifest:
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: cafe}
        spec:
          parentRefs: [{name: cafe}]
          rules:
            - backendRefs: [{name: menu, port: 80}]
            - matches: [{path: {type: PathPrefix, value: /orders}}]
              filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /}}}]
              backendRefs: [{name: orders, port: 80}]
  - task: redirect
    apply:
      manifest:
        apiVersion: gateway.networking.k8s.io/v1
        kind: Gateway
        metadata: {name: cafe}
        spec:
          gatewayClassName: nginx
          listeners:
            - name: https
              protocol: HTTPS
              port: 443
              hostname: cafe.example
              tls: {certificateRefs: [{name: cafe-tls}]}
            - {name: http, protocol: HTTP, port: 80, hostname: cafe.example}
  - task: redirect
    apply:
      manifest:
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: redirect}
        spec:
          parentRefs: [{name: cafe, sectionName: http}]
          rules:
            - filters: [{type: RequestRedirect, requestRedirect: {scheme: https, statusCode: 301}}]
  - kubectl: delete ingress cafe
expect: {fails: [redirect/redirects, split/tenth, your-turn/bread]}
