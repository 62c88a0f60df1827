# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: open-a-gateway
# Leaves out the rewrite, so the order service gets paths that it does not know.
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
          parentRefs: [{name: cafe, sectionName: https}]
          rules:
            - backendRefs: [{name: menu, port: 80}]
            - matches: [{path: {type: PathPrefix, value: /orders}}]
              backendRefs: [{name: orders, port: 80}]
expect: {fails: [route/orders, redirect/redirects, split/tenth, your-turn/bread]}
