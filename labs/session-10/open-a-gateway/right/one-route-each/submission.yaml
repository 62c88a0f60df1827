# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: open-a-gateway
# Has a route for each Service, selects the listener by its port, and admits namespaces by a label.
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
            - {name: http, protocol: HTTP, port: 80, hostname: cafe.example}
  - task: route
    apply:
      manifest:
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: menu}
        spec:
          parentRefs: [{name: cafe, port: 443}]
          rules:
            - backendRefs: [{name: menu, port: 80}]
  - task: route
    apply:
      manifest:
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: orders}
        spec:
          parentRefs: [{name: cafe, port: 443}]
          rules:
            - matches: [{path: {type: PathPrefix, value: /orders}}]
              filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /}}}]
              backendRefs: [{name: orders, port: 80}]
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
  - task: split
    apply:
      manifest:
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: menu}
        spec:
          parentRefs: [{name: cafe, port: 443}]
          rules:
            - backendRefs: [{name: menu, port: 80, weight: 9}, {name: menu-next, port: 80, weight: 1}]
  - {task: your-turn, kubectl: label namespace default bakery gateway=cafe}
  - task: your-turn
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
              allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {gateway: cafe}}}}
            - {name: http, protocol: HTTP, port: 80, hostname: cafe.example}
  - task: your-turn
    apply:
      manifest:
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: bread, namespace: bakery}
        spec:
          parentRefs: [{name: cafe, namespace: default, sectionName: https}]
          hostnames: [cafe.example]
          rules: [{matches: [{path: {type: PathPrefix, value: /bread}}], backendRefs: [{name: bread, port: 80}]}]
